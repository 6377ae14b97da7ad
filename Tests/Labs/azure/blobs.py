"""What an Azure administrator does, for `run`: blobs.py URL KEY_FILE create|token|archive|expire|list"""
import base64, hmac, pathlib, sys, urllib.parse, urllib.request, xml.etree.ElementTree as xml

url, key_file, verb = sys.argv[1:]
fields = dict(sp="rwdlac", ss="b", srt="sco", st="", se="2099-01-01T00:00:00Z", sip="", spr="", sv="2019-12-12")
signed = "\n".join([url.split("/")[3], *fields.values(), ""])
key = base64.b64decode(pathlib.Path(key_file).read_text())
fields["sig"] = base64.b64encode(hmac.digest(key, signed.encode(), "sha256"))
token = urllib.parse.urlencode({name: value for name, value in fields.items() if value})
direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))


def call(method, path, headers={}):
    return direct.open(urllib.request.Request(f"{url}{path}&{token}", method=method, headers=headers))


if verb == "create":
    call("PUT", "?restype=container")
elif verb == "token":
    print(token)
else:
    for blob in xml.parse(call("GET", "?restype=container&comp=list")).iter("Blob"):
        name = blob.findtext("Name")
        if verb == "list":
            print(name, blob.findtext("Properties/AccessTier"))
        elif verb == "expire" and name.startswith("site/rehydrated/"):
            call("DELETE", f"/{name}?timeout=30")
        elif verb == "archive" and name.startswith("site/volumes/") and "/contents/" in name:
            call("PUT", f"/{name}?comp=tier", {"x-ms-access-tier": "Archive"})
