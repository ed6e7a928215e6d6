"""Damage to the files of a node that is down."""
import tempfile

from engine import ServerTest, main

DATA = bytes(range(1, 251)) * 40
PADDED = DATA + bytes(1 << 20)


class Damage(ServerTest):
    def setUp(self) -> None:
        super().setUp()
        (self.folder / "wal").mkdir()
        self.log = self.folder / "wal/log"
        self.log.write_bytes(PADDED)

    def test_one_bit_of_the_used_part_flips_and_is_repaired(self) -> None:
        for _ in range(5):
            self.assertEqual(self.tell("flip-bit"), 1)
            damaged = self.log.read_bytes()
            self.assertEqual((int.from_bytes(damaged[: len(DATA)]) ^ int.from_bytes(DATA)).bit_count(), 1)
            self.assertEqual(self.tell("repair-files"), 1)
            self.assertTrue(self.log.read_bytes() == PADDED)

    def test_a_truncation_cuts_data_off_and_is_repaired(self) -> None:
        self.assertEqual(self.tell("truncate-file"), 1)
        self.assertIn(len(DATA) - self.log.stat().st_size, range(1, 4097))
        self.assertEqual(self.tell("repair-files"), 1)
        self.assertTrue(self.log.read_bytes() == PADDED)

    def test_a_repair_keeps_what_the_node_has_written_since(self) -> None:
        self.tell("truncate-file")
        with self.log.open("ab") as log:
            log.write(b"\xff new record")
        written = self.log.read_bytes()
        self.assertEqual(self.tell("repair-files"), 0)
        self.assertEqual(self.log.read_bytes(), written)

    def test_links_out_of_the_folder_are_not_followed(self) -> None:
        with tempfile.TemporaryDirectory() as outside:
            self.log.rename(f"{outside}/log")
            self.log.symlink_to(f"{outside}/log")
            (self.folder / "outside").symlink_to(outside)
            self.assertEqual(self.tell("flip-bit") + self.tell("truncate-file"), 0)
            self.assertTrue(self.log.read_bytes() == PADDED)


if __name__ == "__main__":
    main()
