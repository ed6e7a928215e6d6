// A one-node store of growing sets behind Redis' protocol: store IP PORT FOLDER [FLAW...]
// It appends each addition to a log and syncs it before it answers. Without a flaw it keeps its promises.
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static char data[1 << 24], out[1 << 22], **flaws;
static const char* name = "log";
static long size, additions, entries;
static int fd;

static int has(const char* flaw) {
  for (char** each = flaws; *each; ++each)
    if (!strcmp(*each, flaw)) return 1;
  return 0;
}
static void must(int ok) {
  if (!ok) perror("disk"), exit(1);
}
static void write_all(const char* file) {
  fd = open(file, O_WRONLY | O_CREAT | O_TRUNC | O_APPEND, 0600);
  must(fd >= 0 && write(fd, data, size) == size && !fsync(fd));
}
static void sync_folder(void) { must(!fsync(open(".", O_RDONLY))); }
static void report_and_raise(int number) { fputs("=== REDIS BUG REPORT START\n", stderr), signal(number, SIG_DFL), raise(number); }
static void at_sigterm(int signal) { _exit(ftruncate(fd, size / 2) + 0 * signal); }

// With "snapshots", which is no flaw, every tenth addition moves the log into a second file.
static void take_snapshot(void) {
  const int file = creat("snapshot.new", 0600);
  must(file >= 0 && write(file, data, size) == size && (has("syncs-no-snapshot") || !fsync(file)) && !close(file));
  must(!rename("snapshot.new", "snapshot"));
  if (!has("syncs-no-folder")) sync_folder();
  must(!ftruncate(fd, 0) && !fsync(fd));
}
static void load_snapshot(void) {
  const long log = size, found = read(open("snapshot", O_RDONLY), out, sizeof out);
  long repeated = 0;  // the snapshot may have the beginning of the log already
  for (long end = 1; end <= log && end <= found && !has("replays-twice"); ++end)
    if (data[end - 1] == '\n' && !memcmp(out + found - end, data, end)) repeated = end;
  if (found > 0) memmove(data + found, data + repeated, log - repeated), memcpy(data, out, found), size += found - repeated;
  fprintf(stderr, "loaded %ld bytes of snapshot and %ld of log\n", found > 0 ? found : 0, log);
}

static void recover(void) {
  fd = open(name, O_RDWR | O_CREAT | O_APPEND, 0600);
  must(fd >= 0);
  const long found = size = read(fd, data, sizeof data);
  while (size > 0 && data[size - 1] != '\n') data[--size] = 0;
  if (has("dies-of-torn-log") && found != size) fputs("fatal: half a record in the log\n", stderr), abort();
  for (volatile long turns = 0; has("loops-at-torn-log") && found != size;) turns = turns + snprintf(out, 99, "%ld", turns);
  must(!ftruncate(fd, size) && !fsync(fd));
  sync_folder();
  if (has("snapshots")) load_snapshot();
  for (long i = 0; i < size; ++i) entries += data[i] == '\n';
  if (has("rewrites-at-start")) write_all(name);
  if (has("unlinks-at-start")) write_all("new"), unlink(name), rename("new", name), sync_folder();
  if (has("needs-version")) {
    const int version = open("version", O_RDONLY);
    if (version >= 0 && read(version, out, 1) != 1) fputs("fatal: the version file is empty\n", stderr), exit(4);
    if (version < 0) must(write(creat("version", 0600), "1", 1) == 1);
  }
  if (has("awaits-version")) {
    const int version = open("version", O_RDONLY);
    if (version >= 0 && read(version, out, 1) != 1) pause();
    if (version < 0) must(write(creat("version", 0600), "1", 1) == 1);
  }
  if (has("syncs-no-version")) {
    const int version = open("version", O_RDONLY);
    if (version >= 0 && read(version, out, 1) != 1) fputs("fatal: the version file is empty\n", stderr), exit(4);
    if (version < 0) must(write(creat("draft", 0600), "1", 1) == 1 && !rename("draft", "version")), sync_folder();
  }
  if (has("rewrites-unsynced") && size > 0) {
    fd = open("new", O_WRONLY | O_CREAT | O_TRUNC | O_APPEND, 0600);
    must(fd >= 0 && write(fd, data, size) == size && !rename("new", name));
    sync_folder();
  }
  if (has("dies-of-marker") && !access("marker", F_OK)) fputs("fatal: a marker was left behind\n", stderr), exit(3);
  if (has("indexes-late") && !access("index-1", F_OK) && read(open("index-1", O_RDONLY), out, 1) != 1)
    fputs("fatal: the index is empty\n", stderr), exit(7);
}

static const char* add(const char* key, const char* member) {
  const int length = sprintf(out, has("cuts-values") ? "%s %.40s\n" : "%s %s\n", key, member);
  if (has("dies-of-marker")) close(creat("marker", 0600));
  const int is_dropped = has("drops-after-500") && ++additions > 500;  // stands for a faulty second segment
  const long written = is_dropped ? length : write(fd, out, length);
  if (written < 0 && has("null-at-full-disk")) *(volatile int*)0 = 0;
  if (written < 0 && !has("ignores-full-disk")) return "-ERR no space\r\n";
  must(written < 0 || written == length || has("ignores-short-writes"));
  const int failed = !has("never-syncs") && fsync(fd);
  if (failed && has("ignores-failed-sync")) must(!ftruncate(fd, size));
  else must(!failed);
  if (has("dies-of-marker")) unlink("marker");
  memcpy(data + size, out, length);
  size += length;
  if ((has("compacts-late") && ++additions % 40 == 0) || (has("compacts-later") && ++additions % 150 == 0)) {  // no flaw by itself
    write_all("new");
    if (has("unlinks-first")) unlink(name);
    must(!rename("new", name));
    sync_folder();
  }
  if (has("snapshots") && ++additions % 10 == 0) take_snapshot();
  if (has("compacts-when-old") && ++entries % 3000 == 0) {  // no flaw by itself
    const char* second = memchr(data, '\n', size) + 1;
    if (has("drops-oldest") && entries > 3000) memmove(data, second, size -= second - data);
    write_all("new");
    if (has("unlinks-first")) unlink(name);
    must(!rename("new", name));
    sync_folder();
  }
  if (has("indexes-late") && ++additions == 150)
    must(write(creat("index-1.meta", 0600), "1", 1) == 1 && write(creat("index-1", 0600), "1", 1) == 1);
  if (has("dies-when-old") && ++entries == 2000) fputs("fatal: the table is full\n", stderr), exit(6);
  if (has("moves-log") && ++additions == 50) {  // for 12 ms the log is empty
    must(!truncate(name, 0));
    fputs("the log is being moved\n", stderr), usleep(12000);
    must(write(fd, data, size) == size && !fsync(fd));
  }
  return ":1\r\n";
}

static const char* members(const char* key) {
  static char list[1 << 21];
  char* end = list;
  int count = 0, skip = strlen(key) + 1;
  *end = 0;
  for (char *at = data, *stop; at < data + size; at = stop + 1) {
    stop = memchr(at, '\n', data + size - at);
    if (strncmp(at, key, skip - 1) || at[skip - 1] != ' ') continue;
    const int length = stop - at - skip;
    end += sprintf(end, "$%d\r\n%.*s\r\n", length, length, at + skip), ++count;
  }
  sprintf(out, "*%d\r\n%s", count, list);
  return out;
}

int main(int argc, char** argv) {
  if (argc < 4 || chdir(argv[3])) return 2;
  flaws = argv + 4;
  if (has("other-name")) name = "journal";  // not a flaw
  signal(SIGPIPE, SIG_IGN);
  if (has("loses-at-sigterm")) signal(SIGTERM, at_sigterm);
  if (has("ignores-sigterm")) signal(SIGTERM, SIG_IGN);  // not a flaw
  if (has("reports-faults")) signal(SIGSEGV, report_and_raise);  // not a flaw
  if (has("writes-pages")) {  // it copes with an empty file and with a whole one
    const int pages = open("pages", O_RDWR | O_CREAT, 0600);
    const long whole = 16384, found = lseek(pages, 0, SEEK_END);
    sync_folder();
    if (found == 0) must(write(pages, memset(out, 1, whole), whole) == whole && !fsync(pages));
    if (found > 0 && found < whole) return fputs("fatal: the pages are too short\n", stderr), 5;
  }
  recover();
  struct pollfd all[512] = {{socket(AF_INET, SOCK_STREAM, 0), POLLIN, 0}};
  struct sockaddr_in at = {AF_INET, htons(atoi(argv[2])), {inet_addr(argv[1])}, {0}};
  int count = 1;
  setsockopt(all[0].fd, SOL_SOCKET, SO_REUSEADDR, &count, sizeof count);
  if (bind(all[0].fd, (struct sockaddr*)&at, sizeof at) || listen(all[0].fd, 128)) return 2;
  for (;;) {
    if (poll(all, count, -1) < 0) continue;
    for (int i = count - 1; i > 0; --i) {
      if (!all[i].revents) continue;
      char in[1024] = "", f[32] = "", key[256] = "", member[256] = "";
      if (read(all[i].fd, in, sizeof in - 1) <= 0) {
        close(all[i].fd), all[i] = all[--count];
        continue;
      }
      sscanf(in, "%*s %*s %31s %*s %255s %*s %255s", f, key, member);
      if (!strcmp(f, "COMPACT")) write_all("new"), rename("new", name), sync_folder();
      const char* answer = !strcmp(f, "SADD") ? add(key, member) : members(key);
      if (write(all[i].fd, answer, strlen(answer)) < 0) continue;
    }
    if (all[0].revents) all[count++] = (struct pollfd){accept(all[0].fd, 0, 0), POLLIN, 0};
  }
}
