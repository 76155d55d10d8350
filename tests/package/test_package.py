"""The archive runs where nothing but the C library is installed, and says what it carries."""
import os
import pathlib
import re
import shutil
import subprocess
import unittest
from unittest import mock

from harness.broker import ROOT
from harness.case import BrokerCase, new_work_directory


def output(*command, **options):
    return subprocess.run(command, stdout=subprocess.PIPE, text=True, check=True, **options).stdout


class Archive(BrokerCase):
    @classmethod
    def setUpClass(cls):
        work = new_work_directory("archive")
        cls.addClassCleanup(shutil.rmtree, work)
        output("tar", "-C", work, "-xf", ROOT / output(ROOT / "dev", "package").strip())
        [cls.home] = work.resolve().iterdir()

    def test_serves_through_a_link_with_no_library_of_the_machine_but_glibc(self):
        weir = self.fleet.work / "weir"
        weir.symlink_to(self.home / "weir")
        with mock.patch.dict(os.environ, WEIR_BINARY=str(weir)):
            broker = self.fleet.broker()
        output(weir, "topic", "create", "t", "--bootstrap", broker.address)
        output(weir, "produce", "t", "--bootstrap", broker.address, input="hello\n")
        self.assertEqual(output(weir, "consume", "t", "--bootstrap", broker.address), "hello\n")
        loaded = set(re.findall(r"/.*\.so[.\d]*$", pathlib.Path(f"/proc/{broker.pid}/maps").read_text(), re.MULTILINE))
        glibc = {os.path.realpath(path) for path in output("dpkg-query", "-L", "libc6").splitlines()}
        self.assertEqual(loaded - glibc, {str(path) for path in self.home.glob("lib/*")})

    def test_has_licence_and_source_of_every_library(self):
        credited = [line.split()[0] for line in (self.home / "licenses/SOURCES").read_text().splitlines()]
        for package in credited:
            self.assertIn(b"copyright", (self.home / f"licenses/{package}.txt").read_bytes().lower())
        covered = {os.path.basename(path) for path in output("dpkg-query", "-L", *credited).splitlines()}
        self.assertEqual({*os.listdir(self.home / "lib"), "jemalloc.h", "asio.hpp"} - covered, set())

    def test_its_readme_speaks_of_what_is_in_it(self):
        readme = (self.home / "README.md").read_text()
        self.assertNotRegex(readme, r"\./dev|@[A-Z]+@")
        for path in re.findall(r"`((?:docs|lib|licenses)/\S*)`", readme):
            self.assertTrue((self.home / path).exists(), path)


class Install(unittest.TestCase):
    def test_cmake_installs_a_program_that_runs(self):
        prefix = new_work_directory("install")
        self.addCleanup(shutil.rmtree, prefix)
        output("cmake", "--install", ROOT / "build/release", "--prefix", prefix)
        self.assertIn("broker", output(prefix / "bin/weir", "help"))
