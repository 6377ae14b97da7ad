"""Runs shell scripts for the lab's host, as root and without authentication: the lab's network has no way out.

The host sends a script and closes its side of the connection. The agent sends the output, a NUL and the exit status.
"""
import os
import socket
import subprocess
import threading


def serve(connection):
    with connection, connection.makefile('rb') as request:
        status = subprocess.call(['bash', '-ec', request.read()], stdin=subprocess.DEVNULL, stdout=connection,
                                 stderr=connection)
        connection.sendall(b'\0%d' % status)
        connection.shutdown(socket.SHUT_RDWR)


listener = socket.create_server((f'10.0.3.{os.environ["LAB_NUMBER"]}', 7000))
while True:
    threading.Thread(target=serve, args=[listener.accept()[0]]).start()
