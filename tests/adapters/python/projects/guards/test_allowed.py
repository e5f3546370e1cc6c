import logging
import os
import random
import select
import shutil
import socket
import tempfile
import threading
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import sitecustomize


def test_own_sitecustomize():
    assert sitecustomize.IS_USERS_OWN


def test_files_are_put_back(post, tmp_path):
    upload, done, lock = tmp_path / "inbox/upload", [], threading.Lock()
    upload.parent.mkdir()
    upload.write_text("picture")

    def process_once_for_each_fork():
        with lock:
            if not done:
                assert (os.listdir(tmp_path), upload.read_text()) == (["inbox"], "picture")
                upload.write_text("smaller")
                shutil.copytree(upload.parent, tmp_path / "copy")
                shutil.rmtree(upload.parent.rename(tmp_path / "trash"))
                done.append(tempfile.mkstemp(dir=tmp_path))

    post("/files", process_once_for_each_fork)
    assert (os.listdir(tmp_path), upload.read_text()) == (["inbox"], "picture")


def test_output_and_open_files(post, capfd, tmp_path):
    logger = logging.Logger("late")
    logger.addHandler(logging.FileHandler("old/notes.txt", delay=True))
    with open(tmp_path / "log", "w+") as log, open("old/notes.txt") as notes:
        post("/output", lambda: (print("fork"), print(notes.read(), file=log, flush=True), logger.error("fork")))
        assert (Path(log.name).read_text(), notes.read()) == ("", "Older than the run.\n")
    assert capfd.readouterr() == ("", "")


def test_own_port_and_fresh_randomness(post):
    def send_number():
        socket.socket(type=socket.SOCK_DGRAM).sendto(random.randbytes(8), server.getsockname())

    with socket.socket(type=socket.SOCK_DGRAM) as server:
        server.bind(("127.0.0.1", 0))
        server.setblocking(False)
        random.seed(1)
        post("/random", send_number)
        # The first run of the tests has no pause, so no fork has sent a number.
        if select.select([server], [], [], 0)[0]:
            numbers = [server.recv(8)]
            while select.select([server], [], [], 0)[0]:
                numbers.append(server.recv(8))
            assert len(set(numbers)) == len(numbers)


def test_executor_with_idle_thread(post):
    with ThreadPoolExecutor(1) as executor:
        executor.submit(int).result()
        post("/executor", lambda: executor.submit(int).result())
