#!/usr/bin/env python3
"""
Independent reader and checker of scoutfs volumes.

It shares no code with the engine or any other implementation.  Comments cite
sections of docs/internals/format.md as "s4", and its invariants as I<nr>.

  volcheck.py META [DATA]            check a volume, exit 1 on errors
  volcheck.py META [DATA] --dump     also print what was parsed
  volcheck.py META --summary         print counts of item types
  volcheck.py --selftest             check the worked examples

Problems are reported as  ERROR <invariant> <where>: <what>  or WARN ...
"""
import argparse
import collections
import os
import re
import struct
import sys

# ---------------------------------------------------------------- primitives

M64 = (1 << 64) - 1
SM = 4096
LG = 65536

MAGIC_SUPER = 0x103C428B
MAGIC_BTREE = 0xE597F96D
MAGIC_BLOOM = 0x31995604
MAGIC_SRCH_BLOCK = 0x897E4A7D
MAGIC_SRCH_PARENT = 0xB23A2A05
MAGIC_ALLOC_LIST = 0x8A93AC83
MAGIC_QUORUM = 0xBC310868

SUPER_BLKNO = 16
QUORUM_BLKNO = 17
QUORUM_NR = 15
META_START = 2
DATA_START = 64

HASH_NR = 1512
HASH_BYTES = HASH_NR * 2
BT_HDR = 48
ITEM_SZ = 56
MAX_VAL = 896
LIST_MAX = 8185
SRCH_REFS = 4094
SRCH_SAFE = 65398
BLOOM_BITS = 523968

ZONES = {
    4: "INODE_INDEX", 8: "ORPHAN", 10: "QUOTA", 12: "XATTR_TOTL", 14: "XATTR_INDX",
    16: "FS", 20: "LOCK", 24: "LOG_TREES", 28: "MOUNTED_CLIENT", 32: "SRCH",
    36: "FREE_BLKNO", 40: "FREE_ORDER", 44: "MERGE_STATUS", 48: "MERGE_RANGE",
    52: "MERGE_REQUEST", 56: "MERGE_COMPLETE", 60: "MERGE_FREEING",
}
FS_TYPES = {4: "INODE", 8: "XATTR", 12: "DIRENT", 16: "READDIR", 20: "LINK_BACKREF",
            24: "SYMLINK", 28: "DATA_EXTENT"}

_crc_table = []
for _i in range(256):
    _c = _i
    for _ in range(8):
        _c = (_c >> 1) ^ 0x82F63B78 if _c & 1 else _c >> 1
    _crc_table.append(_c)
_crc8 = [_crc_table]
for _k in range(1, 8):
    _p = _crc8[-1]
    _crc8.append([_crc_table[x & 0xFF] ^ (x >> 8) for x in _p])


def _crc32c_py(data):
    t0, t1, t2, t3, t4, t5, t6, t7 = _crc8
    crc = 0xFFFFFFFF
    n = len(data) & ~7
    for (lo, hi) in struct.iter_unpack("<II", data[:n]):
        lo ^= crc
        crc = (t7[lo & 255] ^ t6[(lo >> 8) & 255] ^ t5[(lo >> 16) & 255] ^ t4[lo >> 24] ^
               t3[hi & 255] ^ t2[(hi >> 8) & 255] ^ t1[(hi >> 16) & 255] ^ t0[hi >> 24])
    for b in data[n:]:
        crc = t0[(crc ^ b) & 255] ^ (crc >> 8)
    return crc


try:  # optional accelerator: standard crc32c has a final inversion, ours has none
    import crc32c as _fast

    def crc32c_raw(data):
        return _fast.crc32c(bytes(data)) ^ 0xFFFFFFFF
except ImportError:
    crc32c_raw = _crc32c_py


def fnv32(data):
    h = 0x811C9DC5
    for b in data:
        h = ((h ^ b) * 0x01000193) & 0xFFFFFFFF
    return h


def fnv64(data):
    h = 0xCBF29CE484222325
    for b in data:
        h = ((h ^ b) * 0x100000001B3) & M64
    return h


def name_fingerprint(name):
    bits = len(name) * 8
    step = max(bits // 32, 1)
    fp = 0
    f, pos = 31, 0                     # pos counts bits from the first byte's msb
    while f >= 0 and pos < bits:
        if name[pos >> 3] & (0x80 >> (pos & 7)):
            fp |= 1 << f
        f -= 1
        pos += step
    return fp


def dirent_hash(name):
    return (name_fingerprint(name) << 32) | fnv32(name)


Key = collections.namedtuple("Key", "zone first type second third fourth")
KEY_MIN = Key(0, 0, 0, 0, 0, 0)
KEY_MAX = Key(255, M64, 255, M64, M64, 255)


def key_from(buf, off=0):
    first, second, third, fourth, zone, typ = struct.unpack_from("<QQQBBB", buf, off)
    return Key(zone, first, typ, second, third, fourth)


def key_bytes(k):
    return struct.pack("<QQQBBB5x", k.first, k.second, k.third, k.fourth, k.zone, k.type)


def key_int(k):
    return ((((((k.zone << 64 | k.first) << 8 | k.type) << 64 | k.second) << 64) | k.third) << 8) | k.fourth


def key_unint(v):
    fourth = v & 255
    v >>= 8
    third = v & M64
    v >>= 64
    second = v & M64
    v >>= 64
    typ = v & 255
    v >>= 8
    first = v & M64
    v >>= 64
    return Key(v & 255, first, typ, second, third, fourth)


def key_inc(k):
    return key_unint((key_int(k) + 1) & ((1 << 216) - 1))


def leaf_hash_index(kb):
    return fnv32(kb) % HASH_NR


def bloom_bits(kb):
    h = fnv64(kb)
    return [((h >> (19 * i)) & 0xFFFFFFFF) % BLOOM_BITS for i in range(3)]


def free_order(length):
    return ((length | 1).bit_length() - 1) // 3


def srch_decode(buf, off, prev):
    lens = struct.unpack_from("<H", buf, off)[0]
    pos = off + 2
    out = []
    for i in range(3):
        n = min(8, (lens >> (4 * i)) & 15)
        v = int.from_bytes(buf[pos:pos + n], "little")
        pos += n
        d = (v >> 1) ^ (M64 if v & 1 else 0)
        out.append((prev[i] + d) & M64)
    return tuple(out), pos - off


def srch_encode(ent, prev):
    lens, body = 0, b""
    for i in range(3):
        d = (ent[i] - prev[i]) & M64
        z = ((d << 1) & M64) ^ (M64 if d >> 63 else 0)
        n = (z.bit_length() + 7) // 8
        lens |= n << (4 * i)
        body += z.to_bytes(8, "little")[:n]
    return struct.pack("<H", lens) + body


TAGS = (b"hide.", b"indx.", b"srch.", b"totl.")


def xattr_tags(name):
    """set of tag names, empty when the name isn't (validly) tagged"""
    if len(name) < 14 or not name.startswith(b"scoutfs."):
        return set()
    p, got = 8, set()
    while name[p:p + 5] in TAGS:
        if name[p:p + 4].decode() in got:
            return set()
        got.add(name[p:p + 4].decode())
        p += 5
    return got


U64_TEXT = re.compile(rb"0[xX]([0-9a-fA-F]+)|(0[0-7]*)|([1-9][0-9]*)")


def parse_u64(s):
    """number in a totl value or a dotted name (s10.9), else None"""
    if not 0 < len(s) < 24 or s.endswith(b"\n"):
        return None
    m = U64_TEXT.fullmatch(s.split(b"\0")[0].removesuffix(b"\n"))
    if not m:
        return None
    v = int(m[m.lastindex], (16, 8, 10)[m.lastindex - 1])
    return v if v <= M64 else None


def dotted_u64s(name, nr):
    parts = name.split(b".")
    if len(parts) < nr + 1:
        return None
    vals = [parse_u64(p) for p in parts[-nr:]]
    return None if None in vals else vals


def indx_key(major, minor, ino, xid):
    return Key(14, (major << 56) | (minor >> 8), 0,
               ((minor << 56) & M64) | (ino >> 8),
               ((ino << 56) & M64) | (xid >> 8), xid & 255)


def lock_start(k):
    """start key of the lock range that covers an fs item key (s9.4)"""
    if k.zone == 16:
        return Key(16, k.first & ~1023, 0, 0, 0, 0)
    if k.zone == 4:
        return Key(4, 0, k.type, k.second & ~1023, 0, 0)
    if k.zone == 8:
        return Key(8, 0, 4, 0, 0, 0)
    return Key(k.zone, 0, 0, 0, 0, 0)


# ---------------------------------------------------------------- reporting

class Report:
    def __init__(self, limit=200):
        self.errors = 0
        self.warns = 0
        self.limit = limit
        self.lines = []
        self.codes = collections.Counter()

    def err(self, code, where, msg):
        self.errors += 1
        self.codes[code] += 1
        if self.errors <= self.limit:
            self.lines.append(f"ERROR {code} {where}: {msg}")

    def warn(self, code, where, msg):
        self.warns += 1
        self.codes[code + "(w)"] += 1
        if self.warns <= self.limit:
            self.lines.append(f"WARN  {code} {where}: {msg}")


# ---------------------------------------------------------------- structures

Ref = collections.namedtuple("Ref", "blkno seq")
Root = collections.namedtuple("Root", "ref height")
ListHead = collections.namedtuple("ListHead", "ref total_nr first_nr flags")
AllocRoot = collections.namedtuple("AllocRoot", "total_len flags root")
SrchFile = collections.namedtuple("SrchFile", "first last ref blocks entries height")
Hdr = collections.namedtuple("Hdr", "crc magic fsid seq blkno")


def p_hdr(b):
    return Hdr(*struct.unpack_from("<IIQQQ", b, 0))


def p_ref(b, o):
    return Ref(*struct.unpack_from("<QQ", b, o))


def p_root(b, o):
    return Root(p_ref(b, o), b[o + 16])


def p_lhead(b, o):
    return ListHead(p_ref(b, o), *struct.unpack_from("<QII", b, o + 16))


def p_aroot(b, o):
    total, flags, _ = struct.unpack_from("<QII", b, o)
    return AllocRoot(total, flags, p_root(b, o + 16))


def p_sfile(b, o):
    first = struct.unpack_from("<QQQ", b, o)
    last = struct.unpack_from("<QQQ", b, o + 24)
    blocks, entries = struct.unpack_from("<QQ", b, o + 64)
    return SrchFile(first, last, p_ref(b, o + 48), blocks, entries, b[o + 80])


def p_addr(b, o):
    fam, port, addr = struct.unpack_from("<HHI", b, o)
    return fam, port, ".".join(str(x) for x in struct.pack(">I", addr))


class Super:
    SIZE = 1488

    def __init__(self, b):
        self.raw = b
        self.hdr = p_hdr(b)
        (self.id, self.fmt_vers, self.flags) = struct.unpack_from("<QQQ", b, 32)
        self.uuid = b[56:72]
        (self.seq, self.next_ino, self.inode_count, self.total_meta,
         self.total_data) = struct.unpack_from("<5Q", b, 72)
        self.qconf_version = struct.unpack_from("<Q", b, 112)[0]
        self.slots = [p_addr(b, 120 + 32 * i) for i in range(15)]
        self.meta_alloc = [p_aroot(b, 600), p_aroot(b, 640)]
        self.data_alloc = p_aroot(b, 680)
        self.srv_avail = [p_lhead(b, 720), p_lhead(b, 752)]
        self.srv_freed = [p_lhead(b, 784), p_lhead(b, 816)]
        self.fs_root = p_root(b, 848)
        self.logs_root = p_root(b, 872)
        self.log_merge = p_root(b, 896)
        self.mounted_clients = p_root(b, 920)
        self.srch_root = p_root(b, 944)
        self.volopt_bits = struct.unpack_from("<Q", b, 968)[0]
        self.volopts = struct.unpack_from("<64Q", b, 976)


class LogTrees:
    SIZE = 472

    def __init__(self, b):
        self.meta_avail = p_lhead(b, 0)
        self.meta_freed = p_lhead(b, 32)
        self.item_root = p_root(b, 64)
        self.bloom_ref = p_ref(b, 88)
        self.data_avail = p_aroot(b, 104)
        self.data_freed = p_aroot(b, 144)
        self.srch_file = p_sfile(b, 184)
        self.zone_blocks = struct.unpack_from("<Q", b, 272)[0]
        self.zones = int.from_bytes(b[280:408], "little")
        (self.inode_count_delta,) = struct.unpack_from("<q", b, 408)
        (self.get_seq, self.commit_seq, self.max_item_seq, self.finalize_seq,
         self.rid, self.nr, self.flags) = struct.unpack_from("<7Q", b, 416)


class SrchCompact:
    SIZE = 584

    def __init__(self, b):
        self.meta_avail = p_lhead(b, 0)
        self.meta_freed = p_lhead(b, 32)
        self.id = struct.unpack_from("<Q", b, 64)[0]
        self.nr, self.flags = b[72], b[73]
        self.out = p_sfile(b, 80)
        self.inputs = []
        for i in range(4):
            o = 168 + 104 * i
            self.inputs.append((p_sfile(b, o), *struct.unpack_from("<QQ", b, o + 88)))


INODE_FIELDS = ("size meta_seq data_seq data_version online offline next_readdir_pos "
                "next_xattr_id version nlink uid gid mode rdev flags").split()


class Inode:
    def __init__(self, b):
        for n, v in zip(INODE_FIELDS, struct.unpack_from("<9Q6I", b, 0)):
            setattr(self, n, v)
        self.times = [struct.unpack_from("<qI", b, 96 + 16 * i) for i in range(4)]
        self.proj = struct.unpack_from("<Q", b, 160)[0] if len(b) >= 168 else 0


Item = collections.namedtuple("Item", "key seq flags val")


# ---------------------------------------------------------------- volume

class Volume:
    def __init__(self, meta, data, rep):
        self.rep = rep
        self.mfd = os.open(meta, os.O_RDONLY)
        self.msize = os.lseek(self.mfd, 0, os.SEEK_END)
        self.dfd = None
        self.dsize = None
        if data:
            self.dfd = os.open(data, os.O_RDONLY)
            self.dsize = os.lseek(self.dfd, 0, os.SEEK_END)
        self.super = None
        self.meta_use = []        # (start, len, owner)
        self.data_use = []
        self.shared_ok = set()    # blknos that may legitimately be seen twice (s14.3)
        self.nblocks = 0
        self.stats = collections.Counter()

    # ---- raw reads (s3)
    def read_sm(self, fd, blkno):
        return os.pread(fd, SM, blkno * SM)

    def read_block(self, ref, magic, where):
        """read a referenced large block and verify header against the ref (I10-I12)"""
        if not META_START <= ref.blkno < self.super.total_meta:
            self.rep.err("I10", where, f"blkno {ref.blkno} is outside of the device")
            return None
        b = os.pread(self.mfd, LG, ref.blkno * LG)
        self.nblocks += 1
        if len(b) != LG:
            self.rep.err("I10", where, f"blkno {ref.blkno} short read")
            return None
        h = p_hdr(b)
        if h.crc != crc32c_raw(memoryview(b)[4:]):
            self.rep.err("I10", where, f"blkno {ref.blkno} crc mismatch {h.crc:08x}")
            return None
        if h.magic != magic:
            self.rep.err("I11", where, f"blkno {ref.blkno} magic {h.magic:08x} != {magic:08x}")
            return None
        if h.fsid != self.super.hdr.fsid or h.blkno != ref.blkno or h.seq != ref.seq:
            self.rep.err("I12", where, f"stale ref {ref}: header {h}")
            return None
        return b

    def own(self, start, length, owner):
        self.meta_use.append((start, length, owner))

    # ---- supers (s4, s5)
    def check_supers(self):
        rep = self.rep
        b = self.read_sm(self.mfd, SUPER_BLKNO)
        if len(b) != SM:
            rep.err("I1", "meta super", "short read")
            return False
        self.super = s = Super(b)
        self._check_super(s, "meta super")
        if s.hdr.magic != MAGIC_SUPER:
            return False
        if not s.flags & 1:
            rep.err("I2", "meta super", "META flag isn't set")
        if any(b[Super.SIZE:]):
            rep.warn("I1", "meta super", "bytes after the super struct are not zero")
        if self.dfd is not None:
            d = Super(self.read_sm(self.dfd, SUPER_BLKNO))
            self.dsuper = d
            self._check_super(d, "data super")
            if d.flags & 1:
                rep.err("I2", "data super", "META flag is set")
            if d.uuid != s.uuid or d.hdr.fsid != s.hdr.fsid or d.fmt_vers != s.fmt_vers:
                rep.err("I3", "data super", "uuid, fsid or fmt_vers differ from the meta super")
        if s.total_meta * LG > self.msize:
            rep.err("I4", "meta super", f"total_meta_blocks {s.total_meta} doesn't fit device size {self.msize}")
        if self.dsize is not None and s.total_data * SM > self.dsize:
            rep.err("I4", "meta super", f"total_data_blocks {s.total_data} doesn't fit device size {self.dsize}")
        for i, (fam, port, addr) in enumerate(s.slots):
            if fam not in (0, 1):
                rep.err("I6", "qconf", f"slot {i} family {fam}")
            if fam == 0 and any(b[120 + 32 * i:120 + 32 * i + 32]):
                rep.warn("I6", "qconf", f"unused slot {i} isn't zero")
        if not any(f == 1 for f, _, _ in s.slots):
            rep.err("I6", "qconf", "no slots")
        used = [x for x in s.slots if x[0] == 1]
        if len(set(used)) != len(used):
            rep.err("I6", "qconf", "duplicate slot addresses")
        if s.volopt_bits & ~1 or any(s.volopts[1:]):
            rep.err("I7", "volopt", "unknown option bits or values")
        if not s.volopt_bits & 1 and s.volopts[0]:
            rep.warn("I7", "volopt", "clear option has a value")
        return True

    def _check_super(self, s, where):
        rep = self.rep
        if s.hdr.magic != MAGIC_SUPER:
            rep.err("I1", where, f"magic {s.hdr.magic:08x}")
            return
        if s.hdr.crc != crc32c_raw(s.raw[4:]):
            rep.err("I1", where, "crc mismatch")
        if s.hdr.blkno != SUPER_BLKNO:
            rep.err("I1", where, f"blkno {s.hdr.blkno}")
        if s.fmt_vers not in (1, 2):
            rep.err("I1", where, f"format version {s.fmt_vers}")

    def check_quorum(self):
        self.quorum = []
        for i in range(QUORUM_NR):
            b = self.read_sm(self.mfd, QUORUM_BLKNO + i)
            h = p_hdr(b)
            w = f"quorum slot {i}"
            if (h.magic != MAGIC_QUORUM or h.crc != crc32c_raw(b[4:]) or
                    h.blkno != QUORUM_BLKNO + i or h.fsid != self.super.hdr.fsid):
                self.rep.err("I8", w, f"bad header {h}")
                continue
            wr = struct.unpack_from("<Q", b, 32)[0]
            evs = []
            for e in range(6):
                wn, rid, term, sec, nsec = struct.unpack_from("<QQQQI", b, 40 + 40 * e)
                evs.append((wn, rid, term, sec, nsec))
                if wn > wr:
                    self.rep.err("I9", w, f"event {e} write_nr {wn} > {wr}")
            if wr and max(e[0] for e in evs) != wr:
                self.rep.err("I9", w, "no event has the block's write_nr")
            if any(b[280:]):
                self.rep.warn("I8", w, "bytes after the events are not zero")
            self.quorum.append((i, wr, evs))

    def in_use(self):
        if self.super.mounted_clients.ref.blkno:
            return True
        return any(self.super.slots[i][0] == 1 and evs[0][0] > evs[5][0]
                   for i, _, evs in self.quorum)

    # ---- btrees (s7)
    def parse_items(self, b, nr):
        out = []
        for i in range(nr):
            o = BT_HDR + ITEM_SZ * i
            par, left, right, height = struct.unpack_from("<HHHB", b, o)
            k = key_from(b, o + 8)
            seq, voff, vlen, flags = struct.unpack_from("<QHHB", b, o + 40)
            out.append((k, seq, voff, vlen, flags, par, left, right, height, o))
        return out

    def btree_block(self, ref, level, where, lo, hi, last_must_be_hi, owner, skip_hash=False):
        """verify one block (I20-I33), returns item tuples in key order or None"""
        rep = self.rep
        b = self.read_block(ref, MAGIC_BTREE, where)
        if b is None:
            return None, None
        w = f"{where} blkno {ref.blkno}"
        self.own(ref.blkno, 1, owner)
        root_node, nr, total, midfree, lvl = struct.unpack_from("<HHHHB", b, 32)
        if lvl != level:
            rep.err("I20", w, f"level {lvl} != expected {level}")
            return None, None
        end_off = LG - (HASH_BYTES if level == 0 else 0)
        items_end = BT_HDR + ITEM_SZ * nr
        if items_end > end_off:
            rep.err("I21", w, f"nr_items {nr} too large")
            return None, None
        items = self.parse_items(b, nr)
        by_off = {it[9]: it for it in items}

        # avl tree: offsets are relative to the root node at block offset 32
        order = []
        ok = True
        seen = set()

        def node_item(off):
            return by_off.get(off + 32)

        stack = []
        cur = root_node
        parent_of = {}
        if nr and root_node == 0 or (nr == 0 and root_node):
            rep.err("I22", w, f"avl root {root_node} with {nr} items")
            return None, None
        parent_of[root_node] = 0
        while (stack or cur) and ok:
            while cur:
                it = node_item(cur)
                if it is None or cur in seen:
                    rep.err("I22", w, f"bad avl node offset {cur}")
                    ok = False
                    break
                seen.add(cur)
                if it[5] != parent_of[cur]:
                    rep.err("I22", w, f"avl node {cur} parent {it[5]} != {parent_of[cur]}")
                stack.append(cur)
                if it[6]:
                    parent_of[it[6]] = cur
                cur = it[6]
            if not ok:
                break
            cur = stack.pop()
            it = node_item(cur)
            order.append(it)
            if it[7]:
                parent_of[it[7]] = cur
            cur = it[7]
        if not ok:
            return None, None
        if len(order) != nr:
            rep.err("I22", w, f"avl reaches {len(order)} of {nr} items")

        # heights, children first
        hts = {0: 0}
        bad_h = bad_b = 0
        todo = [(root_node, False)] if root_node else []
        while todo:
            off, done = todo.pop()
            it = node_item(off)
            if not done:
                todo.append((off, True))
                for c in (it[6], it[7]):
                    if c:
                        todo.append((c, False))
            else:
                l, r = hts[it[6]], hts[it[7]]
                hts[off] = 1 + max(l, r)
                if it[8] != hts[off]:
                    bad_h += 1
                if abs(l - r) > 1:
                    bad_b += 1
        if bad_h or bad_b:
            # mkfs of Linux scoutfs writes a degenerate two-item tree
            f = rep.warn if ref.seq == 1 and nr <= 2 else rep.err
            f("I23", w, f"{bad_h} wrong avl heights, {bad_b} unbalanced nodes")

        prev = None
        tot = 0
        vals = []
        for it in order:
            k, seq, voff, vlen, flags = it[:5]
            if prev is not None and not prev < k:
                rep.err("I24", w, f"keys out of order {prev} {k}")
            prev = k
            if not lo <= k <= hi:
                rep.err("I25", w, f"key {k} outside of parent range {lo}..{hi}")
            if any(b[it[9] + 35:it[9] + 40]) or any(b[it[9] + 53:it[9] + 56]) or b[it[9] + 7]:
                rep.err("I26", w, f"non zero padding in item {k}")
            tot += ITEM_SZ + ((vlen + 7) & ~7)
            if vlen == 0:
                if voff:
                    rep.warn("I27", w, f"val_off {voff} without a value")
            else:
                if voff & 7 or voff < items_end + midfree or voff + vlen > end_off:
                    rep.err("I27", w, f"value {voff},{vlen} misplaced")
                vals.append((voff, (vlen + 7) & ~7))
            if vlen > MAX_VAL:
                rep.err("I27", w, f"value length {vlen}")
            if level and vlen != 16:
                rep.err("I28", w, f"parent item value length {vlen}")
            if flags & ~1:
                rep.err("I29", w, f"item flags {flags:#x}")
        vals.sort()
        for (a, al), (c, _) in zip(vals, vals[1:]):
            if a + al > c:
                rep.err("I27", w, f"values overlap at {a},{al} and {c}")
        if tot != total:
            rep.err("I30", w, f"total_item_bytes {total} != {tot}")
        first_val = vals[0][0] if vals else end_off
        if items_end + midfree > first_val:
            rep.err("I31", w, f"mid_free_len {midfree} too large")
        if last_must_be_hi and level and order and order[-1][0] != hi:
            rep.err("I32", w, f"last key {order[-1][0]} isn't the maximal key")

        if level == 0:
            tbl = struct.unpack_from(f"<{HASH_NR}H", b, LG - HASH_BYTES)
            used = [x for x in tbl if x]
            if len(used) != nr or set(used) != set(by_off):
                rep.err("I33", w, f"hash holds {len(used)} offsets for {nr} items")
            else:
                for it in items:
                    i = leaf_hash_index(bytes(b[it[9] + 8:it[9] + 40]))
                    for _ in range(HASH_NR):
                        if tbl[i] == 0 or tbl[i] == it[9]:
                            break
                        i = (i + 1) % HASH_NR
                    if tbl[i] != it[9]:
                        rep.err("I33", w, f"item {it[0]} not found by hash")
        return b, order

    def walk(self, root, where, owner, cb, subtree=False, skip_before=None):
        """walk a whole btree in key order, cb(Item).  skip_before: freed part (s13.2)"""
        if root.height == 0:
            if root.ref.blkno:
                self.rep.err("I34", where, "height 0 with a block reference")
            return
        if root.ref.blkno == 0:
            self.rep.err("I34", where, f"height {root.height} without a block reference")
            return
        if root.height > 20:
            self.rep.err("I34", where, f"height {root.height}")
            return
        self._walk(root.ref, root.height - 1, where, owner, KEY_MIN, KEY_MAX,
                   not subtree, cb, skip_before, True)

    def _walk(self, ref, level, where, owner, lo, hi, rightmost, cb, skip_before, is_root):
        b, order = self.btree_block(ref, level, where, lo, hi, rightmost, owner)
        if b is None:
            return
        self.stats["btree_blocks"] += 1
        if level == 0:
            for k, seq, voff, vlen, flags, *_ in order:
                cb(Item(k, seq, flags, bytes(b[voff:voff + vlen])))
            if not order and not is_root:
                self.rep.warn("I35", where, f"empty non-root leaf {ref.blkno}")
            return
        if not order:
            self.rep.err("I35", where, f"parent block {ref.blkno} has no items")
        for i, (k, seq, voff, vlen, flags, *_) in enumerate(order):
            child = p_ref(b, voff)
            if skip_before is not None and k < skip_before:
                lo = key_inc(k)
                continue
            self._walk(child, level - 1, where, owner, lo, k,
                       rightmost and i == len(order) - 1, cb, skip_before, False)
            lo = key_inc(k)

    # ---- allocators (s8)
    def alloc_root(self, ar, where, first, last, use):
        exts, orders = [], []
        rep = self.rep

        def cb(it):
            k = it.key
            if it.val or it.flags:
                rep.err("I41", where, f"free extent item {k} has a value or flags")
            if k.zone == 36:
                if k.type or k.third or k.fourth:
                    rep.err("I41", where, f"odd key {k}")
                exts.append((k.first - k.second + 1, k.second))
            elif k.zone == 40:
                if k.type or k.fourth:
                    rep.err("I41", where, f"odd key {k}")
                orders.append((k.second - k.third + 1, k.third))
                if M64 - k.first != free_order(k.third):
                    rep.err("I42", where, f"order {M64 - k.first} of len {k.third}")
            else:
                rep.err("I41", where, f"foreign key {k}")

        self.walk(ar.root, where, where, cb)
        if sorted(exts) != sorted(orders):
            rep.err("I42", where, f"{len(exts)} blkno items don't match {len(orders)} order items")
        if sum(e[1] for e in exts) != ar.total_len:
            rep.err("I43", where, f"total_len {ar.total_len} != {sum(e[1] for e in exts)}")
        prev_end = None
        for s, l in exts:
            if l == 0 or s < first or s + l - 1 > last:
                rep.err("I44", where, f"extent {s},{l} outside of {first}..{last}")
                continue
            if prev_end is not None and s < prev_end:
                rep.err("I44", where, f"extent {s},{l} overlaps its predecessor")
            if prev_end is not None and s == prev_end:
                rep.warn("I45", where, f"extent {s},{l} adjoins its predecessor")
            prev_end = s + l
            use.append((s, l, where + " free"))
        if ar.flags & ~1:
            rep.err("I46", where, f"flags {ar.flags:#x}")
        return exts

    def alloc_list(self, lh, where):
        """walk list blocks, returns all blknos (I50-I53)"""
        rep = self.rep
        ref, first, tot = lh.ref, True, 0
        out = []
        if lh.ref.blkno == 0 and (lh.total_nr or lh.first_nr or lh.ref.seq):
            rep.err("I50", where, f"empty list with counts {lh}")
        if lh.flags & ~1:
            rep.err("I46", where, f"flags {lh.flags:#x}")
        seen = set()
        while ref.blkno:
            if ref.blkno in seen:
                rep.err("I51", where, "list cycle")
                break
            seen.add(ref.blkno)
            b = self.read_block(ref, MAGIC_ALLOC_LIST, where)
            if b is None:
                break
            self.own(ref.blkno, 1, where)
            nxt = p_ref(b, 32)
            if nxt.seq and not nxt.blkno:
                rep.warn("I51", where, "end of list reference has a seq")
            start, nr = struct.unpack_from("<II", b, 48)
            if start + nr > LIST_MAX:
                rep.err("I51", where, f"start {start} nr {nr}")
                break
            if nr == 0 and start:
                rep.warn("I51", where, f"empty list block with start {start}")
            if first and nr != lh.first_nr:
                rep.err("I52", where, f"first_nr {lh.first_nr} != {nr}")
            first = False
            blks = struct.unpack_from(f"<{nr}Q", b, 56 + 8 * start)
            tot += nr
            for x in blks:
                if not META_START <= x < self.super.total_meta:
                    rep.err("I53", where, f"blkno {x} outside of the device")
            out.extend(blks)
            ref = nxt
        if tot != lh.total_nr:
            rep.err("I52", where, f"total_nr {lh.total_nr} != {tot}")
        for x in out:
            self.own(x, 1, where + " entry")
        self.stats["list_entries"] += len(out)
        return out

    # ---- srch files (s12)
    def srch_blocks(self, sfl, where, owner, level_freed=None):
        """yield leaf block buffers of a file.  level_freed: (pos, blk) of a delete"""
        if sfl.height == 0:
            if sfl.ref.blkno or sfl.blocks:
                self.rep.err("I70", where, f"height 0 file with blocks {sfl}")
            return []
        out = []
        pos, blk_pos = level_freed or (0, 0)

        def span(level):
            return SRCH_REFS ** level if level else 1

        def freed(level, blk):
            """block at level whose first logical block is blk was already freed"""
            if level_freed is None:
                return False
            lvl = max(pos, 1)
            # refs to blocks at height level are held by parents at level + 1
            if level + 1 < lvl:
                return True
            if level + 1 == lvl:
                return blk < blk_pos
            return False

        def rec(ref, level, blk):
            if freed(level, blk):
                return
            magic = MAGIC_SRCH_PARENT if level else MAGIC_SRCH_BLOCK
            b = self.read_block(ref, magic, where)
            if b is None:
                return
            self.own(ref.blkno, 1, owner)
            self.stats["srch_blocks"] += 1
            if level == 0:
                out.append((blk, b))
                return
            for i in range(SRCH_REFS):
                c = p_ref(b, 32 + 16 * i)
                cblk = blk + i * span(level - 1)
                if c.blkno == 0:
                    if cblk < sfl.blocks:
                        self.rep.err("I71", where, f"missing ref for block {cblk}")
                    continue
                if cblk >= sfl.blocks:
                    self.rep.err("I71", where, f"ref past the file's {sfl.blocks} blocks")
                rec(c, level - 1, cblk)

        if level_freed is not None and pos > sfl.height:
            return out
        rec(sfl.ref, sfl.height - 1, 0)
        if level_freed is None and len(out) != sfl.blocks:
            self.rep.err("I71", where, f"{len(out)} blocks, {sfl.blocks} recorded")
        return out

    def srch_entries(self, blocks, sfl, where, is_sorted):
        rep = self.rep
        total = 0
        prev_all = None
        out = []
        lo = hi = None
        for blk, b in blocks:
            first = struct.unpack_from("<QQQ", b, 32)
            last = struct.unpack_from("<QQQ", b, 56)
            tail = struct.unpack_from("<QQQ", b, 80)
            nr, nbytes = struct.unpack_from("<II", b, 104)
            pos, prev = 0, (0, 0, 0)
            ents = []
            for i in range(nr):
                if pos > SRCH_SAFE:
                    rep.err("I72", where, f"block {blk} entry {i} starts at {pos}")
                    break
                ent, n = srch_decode(b, 112 + pos, prev)
                if srch_encode(ent, prev) != bytes(b[112 + pos:112 + pos + n]):
                    rep.warn("I72", where, f"block {blk} entry {i} isn't minimally encoded")
                pos += n
                ents.append(ent)
                if is_sorted and prev_all is not None and ent < prev_all:
                    rep.err("I73", where, f"block {blk} entry {i} out of order")
                prev = prev_all = ent
            total += nr
            if pos != nbytes:
                rep.err("I72", where, f"block {blk} entry_bytes {nbytes} != {pos}")
            if ents:
                if tail != ents[-1]:
                    rep.err("I74", where, f"block {blk} tail")
                if (first, last) != (min(ents), max(ents)):
                    rep.err("I74", where, f"block {blk} first/last {first} {last}")
                lo = min(ents) if lo is None else min(lo, min(ents))
                hi = max(ents) if hi is None else max(hi, max(ents))
            elif blk + 1 < sfl.blocks:
                rep.warn("I74", where, f"empty block {blk}")
            out.extend(ents)
        if total != sfl.entries:
            rep.err("I75", where, f"{total} entries, {sfl.entries} recorded")
        if lo is not None and (sfl.first, sfl.last) != (lo, hi):
            rep.warn("I75", where, f"file bounds {sfl.first}..{sfl.last} != {lo}..{hi}")
        return out

    # ---- whole volume
    def check(self, opts):
        rep = self.rep
        if not self.check_supers():
            return
        s = self.super
        self.check_quorum()
        mlast = s.total_meta - 1
        dlast = s.total_data - 1

        self.own(0, META_START, "reserved, super and quorum")
        self.data_use.append((0, DATA_START, "reserved and super"))

        for i in (0, 1):
            self.alloc_root(s.meta_alloc[i], f"meta_alloc[{i}]", META_START, mlast, self.meta_use)
        self.alloc_root(s.data_alloc, "data_alloc", DATA_START, dlast, self.data_use)
        for i in (0, 1):
            self.alloc_list(s.srv_avail[i], f"server_meta_avail[{i}]")
            self.alloc_list(s.srv_freed[i], f"server_meta_freed[{i}]")

        # mounted clients (s13.1)
        self.clients = {}

        def mc(it):
            if it.key.zone != 28 or len(it.val) != 40:
                rep.err("I80", "mounted_clients", f"item {it.key} len {len(it.val)}")
                return
            self.clients[it.key.first] = (p_addr(it.val, 0), it.val[32])
            if it.val[32] & ~1:
                rep.err("I80", "mounted_clients", f"flags {it.val[32]:#x}")
        self.walk(s.mounted_clients, "mounted_clients", "mounted_clients", mc)

        # log merge (s13.2)
        self.merge_status = None
        merge_items = []

        def lm(it):
            want = {44: 56, 48: 64, 52: 208, 56: 208, 60: 64}.get(it.key.zone)
            if want is None or len(it.val) != want:
                rep.err("I81", "log_merge", f"item {it.key} len {len(it.val)}")
                return
            merge_items.append(it)
            if it.key.zone == 44:
                self.merge_status = (key_from(it.val, 0), *struct.unpack_from("<QQQ", it.val, 32))
        self.walk(s.log_merge, "log_merge", "log_merge", lm)
        self.merge_items = merge_items

        # fs root
        self.layers = []          # (kind, label, items, logtrees)
        fs_items = []
        self.walk(s.fs_root, "fs_root", "fs_root", fs_items.append)
        for it in fs_items:
            if it.flags:
                rep.err("I36", "fs_root", f"item {it.key} has flags {it.flags:#x}")
        self.layers.append(("fs", "fs_root", fs_items, None))
        self.stats["fs_root_items"] = len(fs_items)

        nr_req = nr_comp = 0
        for it in merge_items:
            z = it.key.zone
            if z == 52:
                nr_req += 1
                w = f"merge request {it.key.first:016x}.{it.key.second}"
                self.alloc_list(p_lhead(it.val, 0), w + " meta_avail")
                self.alloc_list(p_lhead(it.val, 32), w + " meta_freed")
                rid, seq = struct.unpack_from("<QQ", it.val, 184)
                if (rid, seq) != (it.key.first, it.key.second):
                    rep.err("I82", w, "key doesn't match rid and seq")
            elif z == 56:
                nr_comp += 1
                w = f"merge complete {it.key.first}"
                av = p_lhead(it.val, 0)
                fr = p_lhead(it.val, 32)
                if av.ref.blkno or fr.ref.blkno:
                    # not spliced yet: tree shares blocks with the fs root (s14.3)
                    self.alloc_list(av, w + " meta_avail")
                    mark = len(self.meta_use)
                    freed = self.alloc_list(fr, w + " meta_freed")
                    self.shared_ok.update(freed)
                    mark = len(self.meta_use)
                    self.walk(p_root(it.val, 64), w, w, lambda i: None, subtree=True)
                    self.shared_ok.update(x[0] for x in self.meta_use[mark:])
            elif z == 60:
                w = f"merge freeing {it.key.first}"
                self.walk(p_root(it.val, 0), w, w, lambda i: None, subtree=False,
                          skip_before=key_from(it.val, 24))
            elif z == 48:
                st = key_from(it.val, 0)
                if st._replace(zone=48) != it.key:
                    rep.err("I82", "merge range", f"key {it.key} isn't start {st} with zone 48")
        if self.merge_status:
            if (nr_req, nr_comp) != self.merge_status[1:3] and nr_comp > self.merge_status[2]:
                rep.err("I83", "merge status", f"counts {self.merge_status} items {nr_req} {nr_comp}")
            elif nr_req != self.merge_status[1]:
                rep.err("I83", "merge status", f"nr_requests {self.merge_status[1]} items {nr_req}")
        elif nr_req or nr_comp or any(i.key.zone == 48 for i in merge_items):
            rep.err("I83", "log_merge", "items without a status item")

        # log trees (s9)
        self.log_trees = []
        lts = []

        def lt_cb(it):
            if it.key.zone != 24 or len(it.val) != LogTrees.SIZE:
                rep.err("I84", "logs_root", f"item {it.key} len {len(it.val)}")
                return
            lts.append((it.key, LogTrees(it.val)))
        self.walk(s.logs_root, "logs_root", "logs_root", lt_cb)
        srch_live = []
        for k, lt in lts:
            w = f"log_trees {lt.rid:016x}.{lt.nr}"
            if (k.first, k.second) != (lt.rid, lt.nr) or k.type or k.third or k.fourth:
                rep.err("I84", w, f"key {k} doesn't match rid and nr")
            if lt.flags & ~1:
                rep.err("I85", w, f"flags {lt.flags:#x}")
            if lt.commit_seq > lt.get_seq:
                rep.err("I85", w, "commit_trans_seq > get_trans_seq")
            final = bool(lt.flags & 1)
            if final != (lt.finalize_seq != 0):
                rep.err("I85", w, "finalize_seq and FINALIZED flag disagree")
            if final and lt.commit_seq != lt.get_seq:
                rep.err("I85", w, "finalized while its transaction is open")
            for name, v in (("get_trans_seq", lt.get_seq), ("max_item_seq", lt.max_item_seq),
                            ("finalize_seq", lt.finalize_seq)):
                if v > s.seq:
                    rep.err("I86", w, f"{name} {v} > super seq {s.seq}")
            self.alloc_list(lt.meta_avail, w + " meta_avail")
            self.alloc_list(lt.meta_freed, w + " meta_freed")
            self.alloc_root(lt.data_avail, w + " data_avail", DATA_START, dlast, self.data_use)
            self.alloc_root(lt.data_freed, w + " data_freed", DATA_START, dlast, self.data_use)
            if final and (lt.meta_avail.total_nr or lt.meta_freed.total_nr or
                          lt.data_avail.total_len or lt.data_freed.total_len or lt.srch_file.ref.blkno):
                rep.err("I87", w, "finalized with allocators or a srch file")
            items = []
            self.walk(lt.item_root, w, w, items.append)
            self.stats["log_items"] += len(items)
            bits = None
            if lt.bloom_ref.blkno:
                b = self.read_block(lt.bloom_ref, MAGIC_BLOOM, w + " bloom")
                self.own(lt.bloom_ref.blkno, 1, w + " bloom")
                if b is not None:
                    bits = int.from_bytes(b[40:40 + BLOOM_BITS // 8], "little")
                    nset = struct.unpack_from("<Q", b, 32)[0]
                    if bin(bits).count("1") != nset:
                        rep.err("I88", w, f"bloom total_set {nset} != {bin(bits).count('1')}")
            mx = 0
            seen_locks = set()
            for it in items:
                mx = max(mx, it.seq)
                ls = lock_start(it.key)
                if ls in seen_locks:
                    continue
                seen_locks.add(ls)
                if bits is None or not all(bits >> n & 1 for n in bloom_bits(key_bytes(ls))):
                    rep.err("I89", w, f"bloom bits of lock {ls} for item {it.key} aren't set")
            if items and mx > lt.max_item_seq:
                rep.warn("I86", w, f"max_item_seq {lt.max_item_seq} < item seq {mx}")
            self.log_trees.append(lt)
            self.layers.append(("final" if final else "log", w, items, lt))
            if lt.srch_file.ref.blkno or lt.srch_file.height:
                bl = self.srch_blocks(lt.srch_file, w + " srch", w + " srch")
                srch_live += self.srch_entries(bl, lt.srch_file, w + " srch", False)
        last_nr = {}
        for k, lt in lts:
            last_nr[lt.rid] = lt
        for k, lt in lts:
            if not lt.flags & 1 and last_nr[lt.rid] is not lt:
                rep.err("I85", f"log_trees {lt.rid:016x}.{lt.nr}", "open tree isn't its rid's last")

        # srch root (s12)
        self.srch_items = []

        def sr(it):
            want = {4: 88, 8: 88, 12: 584, 16: 584}.get(it.key.type)
            if it.key.zone != 32 or len(it.val) != want:
                rep.err("I76", "srch_root", f"item {it.key} len {len(it.val)}")
                return
            self.srch_items.append(it)
        self.walk(s.srch_root, "srch_root", "srch_root", sr)
        files = {}
        for it in self.srch_items:
            k = it.key
            if k.type in (4, 8):
                f = p_sfile(it.val, 0)
                w = f"srch {'log' if k.type == 4 else 'blocks'} {f.ref.blkno}"
                exp = (f.ref.blkno, 0) if k.type == 4 else (f.blocks, f.ref.blkno)
                if (k.second, k.third) != exp or k.first or k.fourth:
                    rep.err("I77", w, f"key {k}")
                bl = self.srch_blocks(f, w, w)
                srch_live += self.srch_entries(bl, f, w, k.type == 8)
                files[f.ref.blkno] = (k.type, f)
        for it in self.srch_items:
            k = it.key
            if k.type not in (12, 16):
                continue
            sc = SrchCompact(it.val)
            w = f"srch compact {'pending' if k.type == 12 else 'busy'} {sc.id}"
            exp = (sc.id, 0) if k.type == 12 else (k.second, sc.id)
            if (k.second, k.third) != exp:
                rep.err("I77", w, f"key {k}")
            self.alloc_list(sc.meta_avail, w + " meta_avail")
            self.alloc_list(sc.meta_freed, w + " meta_freed")
            if sc.flags & 4:
                for i in range(sc.nr):
                    f, blk, pos = sc.inputs[i]
                    if f.ref.blkno in files:
                        rep.err("I78", w, f"input {f.ref.blkno} is being deleted but still a file item")
                    self.srch_blocks(f, w + f" in[{i}]", w + f" in[{i}]", level_freed=(pos, blk))
            else:
                for i in range(sc.nr):
                    if sc.inputs[i][0].ref.blkno not in files:
                        rep.err("I78", w, f"input {sc.inputs[i][0].ref.blkno} isn't a file item")
                if sc.out.ref.blkno:
                    self.srch_blocks(sc.out, w + " out", w + " out")
        self.srch_live = srch_live

        if opts.fs:
            self.check_fs()
        self.check_accounting()

    # ---- merged view of the forest (s9.5)
    def merged(self):
        best = {}
        totl = {}
        inseq = self.merge_status[3] if self.merge_status else 0
        for kind, label, items, lt in self.layers:
            for it in items:
                if it.key.zone == 12:
                    t = totl.setdefault(it.key, [None, 0, 0, 0, 0, 0])
                    if len(it.val) != 16:
                        self.rep.err("I90", label, f"totl value length {len(it.val)}")
                        continue
                    tot, cnt = struct.unpack("<QQ", it.val)
                    if kind == "fs":
                        t[0] = (it.seq, tot, cnt)
                    elif kind == "final" and (inseq == 0 or lt.finalize_seq < inseq):
                        t[1] = max(t[1], it.seq)
                        t[2] += tot
                        t[3] += cnt
                    else:
                        t[4] += tot
                        t[5] += cnt
                    continue
                cur = best.get(it.key)
                if cur is None or it.seq > cur[0].seq:
                    best[it.key] = (it, kind)
                elif it.seq == cur[0].seq and it.val != cur[0].val:
                    self.rep.warn("I37", label, f"two versions of {it.key} with seq {it.seq}")
        sums = {}
        for k, t in totl.items():
            tot = cnt = 0
            if t[0]:
                tot, cnt = t[0][1:]
            scnt = ((t[3] & M64) ^ (1 << 63)) - (1 << 63)
            if (t[0] and t[1] > t[0][0]) or (not t[0] and scnt > 0):
                tot += t[2]
                cnt += t[3]
            tot = (tot + t[4]) & M64
            cnt = (cnt + t[5]) & M64
            if tot or cnt:
                sums[k] = (tot, cnt)
        return {k: v[0] for k, v in best.items() if not v[0].flags & 1}, sums

    def check_fs(self):
        rep, s = self.rep, self.super
        items, sums = self.merged()
        self.items, self.sums = items, sums
        maxseq = 0
        for kind, label, its, lt in self.layers:
            for it in its:
                maxseq = max(maxseq, it.seq)
                self.stats[f"layer:{kind}:" + self.kind_of(it.key) + (":del" if it.flags & 1 else "")] += 1
                if it.flags & 1 and it.val:
                    rep.err("I38", label, f"deletion item {it.key} has a value")
                if it.key.zone not in (4, 8, 10, 12, 14, 16):
                    rep.err("I39", label, f"foreign key {it.key}")
        if maxseq > s.seq:
            rep.err("I86", "items", f"item seq {maxseq} > super seq {s.seq}")

        inodes, dirents, rdirs, backs = {}, {}, {}, {}
        syms = collections.defaultdict(dict)
        xparts = collections.defaultdict(dict)
        exts = collections.defaultdict(list)
        index, orphans, quota, indx = set(), set(), [], set()
        for k in sorted(items):
            it = items[k]
            v = it.val
            if k.zone == 16:
                if k.type == 4:
                    sizes = (160,) if s.fmt_vers == 1 else (160, 168)
                    if len(v) not in sizes or k[3:] != (0, 0, 0):
                        rep.err("I91", f"ino {k.first}", f"inode item {k} len {len(v)}")
                    else:
                        inodes[k.first] = Inode(v)
                elif k.type in (12, 16, 20):
                    nl = len(v) - 32
                    if not 1 <= nl <= 255 or k.fourth:
                        rep.err("I92", f"dirent {k}", f"value length {len(v)}")
                        continue
                    ino, h, pos = struct.unpack_from("<QQQ", v, 0)
                    ent = (ino, h, pos, v[24], v[32:])
                    if any(v[25:32]):
                        rep.warn("I92", f"dirent {k}", "padding isn't zero")
                    if h != dirent_hash(v[32:]):
                        rep.err("I93", f"dirent {k}", f"hash {h:x} of {v[32:]!r}")
                    if k.type == 12:
                        dirents[(k.first, pos)] = ent
                        if (k.second, k.third) != (h, pos):
                            rep.err("I93", f"dirent {k}", "key isn't hash.pos")
                    elif k.type == 16:
                        rdirs[(k.first, pos)] = ent
                        if (k.second, k.third) != (pos, 0):
                            rep.err("I93", f"readdir {k}", "key isn't pos")
                    else:
                        backs[(k.second, k.third)] = ent
                        if (k.first, k.third) != (ino, pos):
                            rep.err("I93", f"backref {k}", "key isn't ino/dir/pos")
                elif k.type == 24:
                    syms[k.first][k.second] = v
                elif k.type == 8:
                    xparts[(k.first, k.second, k.third)][k.fourth] = v
                elif k.type == 28:
                    if len(v) != 16 or k.third == 0 or k.third > k.second + 1 or k.fourth:
                        rep.err("I96", f"ino {k.first}", f"extent {k} len {len(v)}")
                        continue
                    blkno, fl = struct.unpack_from("<QB", v, 0)
                    if fl & ~3 or any(v[9:]):
                        rep.err("I96", f"ino {k.first}", f"extent flags {fl:#x} or padding")
                    exts[k.first].append((k.second - k.third + 1, k.third, blkno, fl))
                else:
                    rep.err("I39", "fs", f"unknown type {k}")
            elif k.zone == 4:
                if k.type not in (4, 8) or k.first or k.fourth or v:
                    rep.err("I97", "index", f"{k}")
                index.add((k.type, k.second, k.third))
            elif k.zone == 8:
                if k != Key(8, 0, 4, k.second, 0, 0) or v:
                    rep.err("I98", "orphan", f"{k}")
                orphans.add(k.second)
            elif k.zone == 10:
                if len(v) != 48 or k.type != 4 or k.first:
                    rep.err("I99", "quota", f"{k} len {len(v)}")
                    continue
                quota.append((k, v))
                if fnv64(v) != k.second:
                    rep.err("I99", "quota", f"hash {fnv64(v):016x} key {k}")
            elif k.zone == 14:
                indx.add(k)
                if v:
                    rep.err("I95", "indx", f"{k} has a value")
        self.inodes, self.dirents = inodes, dirents
        self.stats.update({"inodes": len(inodes), "dirents": len(dirents), "xattrs": len(xparts),
                           "symlinks": len(syms), "extents": sum(map(len, exts.values())),
                           "orphans": len(orphans), "quota_rules": len(quota), "indx": len(indx),
                           "totl": len(sums)})

        # directory structure
        if dirents != rdirs:
            rep.err("I93", "fs", f"dirent/readdir differ: {list(set(dirents.items()) ^ set(rdirs.items()))[:4]}")
        if dirents != backs:
            rep.err("I93", "fs", f"dirent/backref differ: {list(set(dirents.items()) ^ set(backs.items()))[:4]}")
        links = collections.Counter()
        subdirs = collections.Counter()
        dsize = collections.Counter()
        maxpos = collections.Counter()
        names = set()
        tmap = {0o010000: 0, 0o020000: 1, 0o040000: 2, 0o060000: 3, 0o100000: 4,
                0o120000: 5, 0o140000: 6}
        for (d, pos), (ino, h, _, typ, name) in dirents.items():
            links[ino] += 1
            dsize[d] += len(name)
            maxpos[d] = max(maxpos[d], pos)
            if (d, name) in names:
                rep.err("I93", f"dir {d}", f"duplicate name {name!r}")
            names.add((d, name))
            if ino not in inodes:
                rep.err("I94", f"dir {d}", f"{name!r} refers to missing ino {ino}")
                continue
            m = inodes[ino].mode & 0o170000
            if tmap.get(m) != typ:
                rep.err("I93", f"dir {d}", f"{name!r} type {typ} mode {m:o}")
            if m == 0o040000:
                subdirs[d] += 1
            if d not in inodes or inodes[d].mode & 0o170000 != 0o040000:
                rep.err("I94", f"dir {d}", "entries in something that isn't a directory")
            if pos < 2:
                rep.err("I93", f"dir {d}", f"pos {pos}")
        if 1 not in inodes:
            rep.err("I94", "fs", "no root inode")
        for ino, i in inodes.items():
            w = f"ino {ino}"
            m = i.mode & 0o170000
            want = 2 + subdirs[ino] if m == 0o040000 else links[ino]
            if m == 0o040000 and ino != 1 and links[ino] == 0:
                want = 0
            if i.nlink != want:
                rep.err("I94", w, f"nlink {i.nlink} != {want}")
            if (i.nlink == 0) != (ino in orphans):
                rep.err("I98", w, f"nlink {i.nlink}, orphan item {ino in orphans}")
            if m == 0o040000:
                if i.size != dsize[ino]:
                    rep.err("I94", w, f"dir size {i.size} != {dsize[ino]}")
                if i.next_readdir_pos <= maxpos[ino]:
                    rep.err("I94", w, f"next_readdir_pos {i.next_readdir_pos} <= {maxpos[ino]}")
            if ino >= s.next_ino:
                rep.err("I94", w, f"ino >= next_ino {s.next_ino}")
            exp = {(4, i.meta_seq, ino)}
            if m == 0o100000:
                exp.add((8, i.data_seq, ino))
            if not exp <= index:
                rep.err("I97", w, f"missing index items {exp - index}")
            index -= exp
            if i.meta_seq > s.seq or i.data_seq > s.seq:
                rep.err("I86", w, "meta_seq or data_seq > super seq")
            if i.flags & ~3:
                rep.err("I91", w, f"flags {i.flags:#x}")
            # extents
            on = off = 0
            prev = None
            for st, ln, blkno, fl in exts.get(ino, ()):
                if blkno and not fl & 2:
                    on += ln
                elif fl & 1:
                    off += ln
                if not blkno and not fl:
                    rep.err("I96", w, f"extent {st},{ln} without block or flags")
                if not blkno and fl & 2:
                    rep.warn("I96", w, f"unwritten extent {st},{ln} without block")
                if prev:
                    if prev[0] + prev[1] > st:
                        rep.err("I96", w, f"extent {st},{ln} overlaps")
                    elif (prev[0] + prev[1] == st and prev[3] == fl and
                          ((not prev[2] and not blkno) or (prev[2] and prev[2] + prev[1] == blkno))):
                        rep.warn("I96", w, f"extent {st},{ln} should have been merged")
                prev = (st, ln, blkno, fl)
                if blkno:
                    self.data_use.append((blkno, ln, f"ino {ino} iblock {st}"))
                    if blkno < DATA_START or blkno + ln > s.total_data:
                        rep.err("I96", w, f"extent blkno {blkno},{ln} outside of the device")
            if exts.get(ino) and m != 0o100000:
                rep.err("I96", w, "extents in something that isn't a regular file")
            # an orphan being deleted frees extents without updating its counts
            if (on, off) != (i.online, i.offline) and i.nlink:
                rep.err("I96", w, f"online/offline {i.online}/{i.offline} != {on}/{off}")
            # symlink
            if m == 0o120000:
                parts = syms.pop(ino, {})
                tgt = b"".join(parts[n] for n in sorted(parts))
                nparts = (i.size + MAX_VAL - 1) // MAX_VAL
                if (sorted(parts) != list(range(nparts)) or len(tgt) != i.size or
                        not tgt.endswith(b"\0") or i.size > 4096 or b"\0" in tgt[:-1]):
                    rep.err("I100", w, f"symlink size {i.size} parts {[(n, len(parts[n])) for n in sorted(parts)]}")
        for n in syms:
            rep.err("I100", f"ino {n}", "symlink items without a symlink inode")
        for ino in exts:
            if ino not in inodes:
                rep.err("I94", f"ino {ino}", "extents without an inode")
        for ino in orphans:
            if ino not in inodes:
                rep.err("I98", f"ino {ino}", "orphan item without an inode")
        if index:
            rep.err("I97", "index", f"{len(index)} stray items {sorted(index)[:4]}")

        # xattrs
        totl_calc = {}
        srch_calc = set()
        indx_calc = set()
        for (ino, h, xid), parts in xparts.items():
            w = f"ino {ino} xattr {xid}"
            p0 = parts.get(0)
            if p0 is None or len(p0) < 8:
                rep.err("I101", w, "no part 0")
                continue
            vlen, nlen = struct.unpack_from("<HB", p0, 0)
            name = p0[8:8 + nlen]
            tot = 8 + nlen + vlen
            n = (tot + MAX_VAL - 1) // MAX_VAL
            lens = [min(MAX_VAL, tot - MAX_VAL * j) for j in range(n)]
            if sorted(parts) != list(range(n)) or [len(parts[j]) for j in range(n)] != lens or not nlen:
                rep.err("I101", w, f"parts {[(j, len(parts[j])) for j in sorted(parts)]} want {lens}")
                continue
            if any(p0[3:8]):
                rep.warn("I101", w, "header padding isn't zero")
            if crc32c_raw(name) != h:
                rep.err("I101", w, f"name hash {h:x} of {name!r}")
            if ino not in inodes:
                rep.err("I94", w, "no inode")
            elif xid >= inodes[ino].next_xattr_id:
                rep.err("I101", w, f"id >= next_xattr_id {inodes[ino].next_xattr_id}")
            val = (b"".join(parts[j] for j in range(n)))[8 + nlen:]
            tags = xattr_tags(name)
            if "srch" in tags:
                srch_calc.add((fnv64(name), ino, xid))
            if "totl" in tags:
                abc = dotted_u64s(name, 3)
                v = parse_u64(val)
                if abc is None or v is None:
                    rep.err("I90", w, f"unparsable totl {name!r} = {val!r}")
                else:
                    k = Key(12, abc[0], 0, abc[1], abc[2], 0)
                    t, c = totl_calc.get(k, (0, 0))
                    totl_calc[k] = ((t + v) & M64, c + 1)
            if "indx" in tags:
                mm = dotted_u64s(name, 2)
                if mm is None or mm[0] > 255:
                    rep.err("I95", w, f"unparsable indx {name!r}")
                else:
                    indx_calc.add(indx_key(mm[0], mm[1], ino, xid))
        if totl_calc != sums:
            rep.err("I90", "totl", f"xattrs {len(totl_calc)} items {len(sums)} differ: "
                    f"{list(set(totl_calc.items()) ^ set(sums.items()))[:4]}")
        if indx_calc != indx:
            rep.err("I95", "indx", f"differ: {list(indx_calc ^ indx)[:4]}")
        par = collections.Counter(self.srch_live)
        live = {e for e, n in par.items() if n & 1}
        if live != srch_calc:
            rep.err("I79", "srch", f"{len(srch_calc)} srch xattrs, {len(live)} live entries, "
                    f"differ {list(live ^ srch_calc)[:4]}")
        self.stats["srch_xattrs"] = len(srch_calc)

        cnt = s.inode_count + sum(lt.inode_count_delta for lt in self.log_trees)
        if cnt != len(inodes):
            rep.err("I102", "fs", f"inode count {cnt} != {len(inodes)}")

    @staticmethod
    def kind_of(k):
        if k.zone == 16:
            return FS_TYPES.get(k.type, f"FS.{k.type}")
        if k.zone == 4:
            return {4: "META_SEQ", 8: "DATA_SEQ"}.get(k.type, f"IDX.{k.type}")
        return ZONES.get(k.zone, str(k.zone))

    # ---- accounting (s14)
    def check_accounting(self):
        self._account("meta", self.meta_use, self.super.total_meta, "I60", self.shared_ok)
        if getattr(self, "items", None) is not None:
            self._account("data", self.data_use, self.super.total_data, "I62", set())

    def _missing(self, which, code, first, last, before):
        """leaked blocks; the Linux server never frees level 1 blocks of merged log trees (s14.4)"""
        for blkno in range(first, min(last, first + 50) + 1):
            if which == "meta":
                b = os.pread(self.mfd, LG, blkno * LG)
                h = p_hdr(b) if len(b) == LG else Hdr(0, 0, 0, 0, 0)
                if (h.magic == MAGIC_BTREE and h.blkno == blkno and h.fsid == self.super.hdr.fsid and
                        b[40] == 1 and h.crc == crc32c_raw(memoryview(b)[4:])):
                    self.rep.warn("I63", which, f"block {blkno} is a leaked level 1 btree block")
                    continue
            self.rep.err(code, which, f"blocks {blkno}..{last} are not accounted for (before {before})")
            break

    def _account(self, which, use, total, code, shared):
        rep = self.rep
        use = sorted(use, key=lambda u: (u[0], u[1]))
        pos = 0
        covered = 0
        prev = None
        for st, ln, owner in use:
            if st > pos:
                self._missing(which, code, pos, st - 1, owner)
                pos = st
            if st < pos and not (ln == 1 and st in shared):
                rep.err(code, which, f"block {st} of {owner} is also in {prev}")
            if st + ln > pos:
                prev = owner
                pos = st + ln
        if pos < total:
            self._missing(which, code, pos, total - 1, "the end")
        elif pos > total:
            rep.err(code, which, f"block {pos - 1} is past the end {total}")


# ---------------------------------------------------------------- output

def dump(v):
    s = v.super
    print(f"super fsid {s.hdr.fsid:016x} hdr.seq {s.hdr.seq} fmt {s.fmt_vers} flags {s.flags:#x} uuid {s.uuid.hex()}")
    print(f"  seq {s.seq} next_ino {s.next_ino} inode_count {s.inode_count} meta {s.total_meta} data {s.total_data}")
    for n in ("meta_alloc", "data_alloc", "srv_avail", "srv_freed", "fs_root", "logs_root",
              "log_merge", "mounted_clients", "srch_root"):
        print(f"  {n}: {getattr(s, n)}")
    print(f"  qconf vers {s.qconf_version}: {[(i, x) for i, x in enumerate(s.slots) if x[0]]}")
    print(f"  volopt bits {s.volopt_bits:#x} {s.volopts[0]}")
    for i, wr, evs in v.quorum:
        if wr:
            print(f"quorum slot {i} write_nr {wr} " + " ".join(
                f"{n}:{e[0]}/{e[1]:016x}/t{e[2]}" for n, e in
                zip("begin term elect fence stop end".split(), evs) if e[0]))
    print(f"mounted_clients: {[(f'{r:016x}', x) for r, x in getattr(v, 'clients', {}).items()]}")
    print(f"merge status {getattr(v, 'merge_status', None)}")
    for it in getattr(v, "merge_items", ()):
        print(f"  merge item {it.key} len {len(it.val)}")
    for lt in getattr(v, "log_trees", ()):
        print(f"log_trees {lt.rid:016x}.{lt.nr} flags {lt.flags:#x} get {lt.get_seq} commit {lt.commit_seq} "
              f"max_item {lt.max_item_seq} final {lt.finalize_seq} icount {lt.inode_count_delta:+d}")
        for n in ("meta_avail", "meta_freed", "item_root", "bloom_ref", "data_avail", "data_freed", "srch_file"):
            print(f"    {n}: {getattr(lt, n)}")
    for it in getattr(v, "srch_items", ()):
        print(f"srch item {it.key}")


def dump_items(v):
    for kind, label, items, lt in v.layers:
        print(f"-- {label}")
        for it in items:
            print(f"  {it.key.zone}.{it.key.first}.{it.key.type}.{it.key.second}.{it.key.third}.{it.key.fourth} "
                  f"seq {it.seq} fl {it.flags} [{len(it.val)}] {it.val[:64].hex()}")


def selftest():
    assert _crc32c_py(b"123456789") == 0x1CF96D7C
    assert crc32c_raw(b"123456789") == 0x1CF96D7C
    assert crc32c_raw(bytes(4092)) == 0x58CDA791
    assert crc32c_raw(bytes(65532)) == 0xE8A56956
    q = struct.pack("<IQQQ", MAGIC_QUORUM, 0x1122334455667788, 1, 17) + bytes(4096 - 32)
    assert crc32c_raw(q) == 0x9D0323CE
    assert fnv32(b"foobar") == 0xBF9CF968 and fnv64(b"foobar") == 0x85944171F73967E8
    for n, h in ((b"a", 0x61000000E40C292C), (b"ab", 0x616200004D2505CA), (b"foo", 0x666F6F00A9F37ED7),
                 (b"file", 0x66696C65AAEA5743), (b"hello", 0x68656C6C4F9F2CAB),
                 (b"hello.txt", 0x6466774629C146CD), (b"lost+found", 0x67547574A3603574),
                 (b"abcdefghijklmnopqrstuvwxyz0123456789", 0x666D7036762088CD),
                 ("\u00e9t\u00e9".encode(), 0xC3A974C3FFB58817), (b"x" * 255, 0x0F0F0F0F6318963F)):
        assert dirent_hash(n) == h, n
    assert crc32c_raw(b"user.test") == 0xF21778D1
    assert crc32c_raw(b"scoutfs.srch.foo") == 0xDC5633F9 and fnv64(b"scoutfs.srch.foo") == 0xF720B33BF1B24954
    for k, idx, bl in ((KEY_MIN, 845, [463909, 89457, 135105]),
                       (Key(4, 0, 4, 0, 1, 0), 252, [25628, 289309, 155317]),
                       (Key(16, 1, 4, 0, 0, 0), 1040, [346928, 197249, 28757]),
                       (Key(16, 1, 12, 0x666F6F00A9F37ED7, 2, 0), 331, [510219, 245156, 372575]),
                       (Key(16, 0, 0, 0, 0, 0), 117, [349301, 400905, 383775]),
                       (Key(16, 1024, 0, 0, 0, 0), 705, [410633, 362016, 181083]),
                       (Key(4, 0, 4, 0, 0, 0), 1333, [30749, 251904, 427980]),
                       (Key(8, 0, 4, 0, 0, 0), 945, [418537, 160996, 431949]),
                       (Key(12, 0, 0, 0, 0, 0), 1433, [509345, 323443, 200855]),
                       (Key(14, 0, 0, 0, 0, 0), 899, [430123, 100990, 9851]),
                       (Key(10, 0, 0, 0, 0, 0), 455, [64599, 21928, 350900])):
        assert leaf_hash_index(key_bytes(k)) == idx and bloom_bits(key_bytes(k)) == bl, k
    z = (0, 0, 0)
    for e, p, hx in (((0x0102030405060708, 1024, 0), z, "2800100e0c0a080604020008"),
                     ((0x0102030405060708, 1025, 7), (0x0102030405060708, 1024, 0), "1001020e"),
                     ((0xFEDCBA9876543210, 5, 3), (0x0102030405060708, 1025, 7), "2801efa9631dd7904a04f70707"),
                     ((M64, M64, M64), z, "1101010101"),
                     ((1 << 63, (1 << 63) - 1, 64), z, "8801fffffffffffffffffeffffffffffffff80")):
        assert srch_encode(e, p).hex() == hx and srch_decode(bytes.fromhex(hx), 0, p) == (e, len(hx) // 2)
    assert [free_order(x) for x in (1, 7, 8, 63, 64, 511, 512, 4096, 1 << 51)] == [0, 0, 1, 1, 2, 2, 3, 4, 17]
    rv = bytes.fromhex("01000000000000000200000000000000e803000000000000"
                       "e80300000000000001000100000200000100000000000000")
    assert fnv64(rv) == 0x44D0137225111C49
    assert key_inc(Key(1, M64, 255, M64, M64, 255)) == Key(2, 0, 0, 0, 0, 0)
    print("selftest ok")


def main():
    ap = argparse.ArgumentParser()
    ap.add_argument("meta", nargs="?")
    ap.add_argument("data", nargs="?")
    ap.add_argument("--dump", action="store_true")
    ap.add_argument("--items", action="store_true")
    ap.add_argument("--summary", action="store_true")
    ap.add_argument("--selftest", action="store_true")
    ap.add_argument("--no-fs", dest="fs", action="store_false")
    o = ap.parse_args()
    if o.selftest:
        selftest()
        if not o.meta:
            return 0
    rep = Report()
    v = Volume(o.meta, o.data, rep)
    v.check(o)
    if o.dump:
        dump(v)
    if o.items:
        dump_items(v)
    if o.summary:
        for k in sorted(v.stats):
            print(f"  {k}: {v.stats[k]}")
        print(f"  in use: {v.in_use()}")
    for l in rep.lines:
        print(l)
    print(f"{o.meta}: {v.nblocks} blocks read, {rep.errors} errors, {rep.warns} warnings"
          + (f" {dict(rep.codes)}" if rep.codes else ""))
    return 1 if rep.errors else 0


if __name__ == "__main__":
    sys.exit(main())
