"""Damage to the files of a node that is down."""
import tempfile

import pytest

from engine import ServerTest

DATA = bytes(range(1, 251)) * 40
PADDED = DATA + bytes(1 << 20)


@pytest.mark.together
class TestDamage(ServerTest):
    @pytest.fixture(autouse=True)
    def prepare_damage(self, prepare_server) -> None:
        (self.folder / "wal").mkdir()
        self.log = self.folder / "wal/log"
        self.log.write_bytes(PADDED)

    def test_one_bit_of_the_used_part_flips_and_is_repaired(self) -> None:
        for _ in range(5):
            assert self.tell("flip-bit") == 1
            damaged = self.log.read_bytes()
            assert (int.from_bytes(damaged[: len(DATA)]) ^ int.from_bytes(DATA)).bit_count() == 1
            assert self.tell("repair-files") == 1
            assert self.log.read_bytes() == PADDED

    def test_a_truncation_cuts_data_off_and_is_repaired(self) -> None:
        assert self.tell("truncate-file") == 1
        assert len(DATA) - self.log.stat().st_size in range(1, 4097)
        assert self.tell("repair-files") == 1
        assert self.log.read_bytes() == PADDED

    def test_a_repair_keeps_what_the_node_has_written_since(self) -> None:
        self.tell("truncate-file")
        with self.log.open("ab") as log:
            log.write(b"\xff new record")
        written = self.log.read_bytes()
        assert self.tell("repair-files") == 0
        assert self.log.read_bytes() == written

    def test_links_out_of_the_folder_are_not_followed(self) -> None:
        with tempfile.TemporaryDirectory() as outside:
            self.log.rename(f"{outside}/log")
            self.log.symlink_to(f"{outside}/log")
            (self.folder / "outside").symlink_to(outside)
            assert self.tell("flip-bit") + self.tell("truncate-file") == 0
            assert self.log.read_bytes() == PADDED
