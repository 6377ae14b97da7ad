// An LD_PRELOAD library that makes a correct filesystem look faulty to "scoutfs selftest".
// The variable FAULT names the fault. Only calls below a scratch directory of the self-test are affected.
#define _GNU_SOURCE
#include <dirent.h>
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/xattr.h>
#include <unistd.h>

#define REAL(name) ((__typeof__(&name))dlsym(RTLD_NEXT, #name))
#define MAX_FD 1024

// The prefix of paths through the second mount, which is a symbolic link named "second", and the files opened by it.
static char second_prefix[64];
static char is_second[MAX_FD];

static int is(const char *fault)
{
    const char *planted = getenv("FAULT");
    return planted && strcmp(planted, fault) == 0;
}

static int hits(const char *fault, int fd)
{
    char link[64], path[4096] = {0};
    if (!is(fault))
        return 0;
    snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
    return readlink(link, path, sizeof path - 1) > 0 && strstr(path, "/scoutfs-selftest-");
}

static int fail(int error)
{
    errno = error;
    return -1;
}

int open(const char *path, int flags, ...)
{
    va_list rest;
    va_start(rest, flags);
    mode_t mode = flags & O_CREAT ? va_arg(rest, mode_t) : 0;
    va_end(rest);
    int through_second = *second_prefix && strncmp(path, second_prefix, strlen(second_prefix)) == 0;

    // The second mount remembers that a name did not exist.
    static char missing[4096];
    if (through_second && is("stale-names") && strcmp(path, missing) == 0)
        return fail(ENOENT);
    if (is("no-exclusive") && strstr(path, "/proc/self/fd/"))
        flags &= ~O_EXCL;
    if (is("no-append"))
        flags &= ~O_APPEND;
    int fd = REAL(open)(path, flags, mode);
    if (fd < 0 && through_second)
        strncpy(missing, path, sizeof missing - 1);
    if (fd >= 0 && fd < MAX_FD)
        is_second[fd] = through_second;
    if (fd >= 0 && strstr(path, "/second/scoutfs-selftest-"))
        snprintf(second_prefix, sizeof second_prefix, "/proc/self/fd/%d/", fd);
    return fd;
}

ssize_t pread64(int fd, void *buffer, size_t count, off64_t offset)
{
    ssize_t done = REAL(pread64)(fd, buffer, count, offset);

    // The second mount never invalidates the first page that it read.
    static char page[4096];
    static int is_cached;
    if (hits("stale-data", fd) && fd < MAX_FD && is_second[fd] && offset == 0 && done >= 4096)
        is_cached++ ? memcpy(buffer, page, 4096) : memcpy(page, buffer, 4096);
    return done;
}

ssize_t pwrite64(int fd, const void *buffer, size_t count, off64_t offset)
{
    static int writes;
    if (hits("lost-write", fd) && offset > 0 && offset + (off64_t)count <= lseek(fd, 0, SEEK_END))
        return count;
    if (hits("rare-lost-write", fd) && ++writes % 200 == 0)
        return count;
    if (hits("32-bit-offset", fd) && offset + count > 1ull << 32)
        offset = 0;
    if (hits("terminate", fd)) {
        if (writes++ == 0)
            kill(getpid(), SIGTERM);
        usleep(100000);
    }
    return REAL(pwrite64)(fd, buffer, count, offset);
}

// Truncating leaves the rest of the last block on disk, and extending the file exposes it.
int ftruncate64(int fd, off64_t size)
{
    off64_t old = hits("stale-tail", fd) ? lseek(fd, 0, SEEK_END) : size;
    if (size > old && old % 4096 != 0)
        REAL(pwrite64)(fd, "\x5c", 1, old);
    return REAL(ftruncate64)(fd, size);
}

int fsync(int fd)
{
    while (hits("hang", fd))
        pause();
    return hits("flush-error", fd) ? fail(EIO) : REAL(fsync)(fd);
}

int rename(const char *from, const char *to)
{
    if (is("rename-keeps-target") && access(to, F_OK) == 0)
        return unlink(from);
    return REAL(rename)(from, to);
}

int renameat2(int from_directory, const char *from, int to_directory, const char *to, unsigned flags)
{
    flags &= is("rename-always-replaces") ? ~RENAME_NOREPLACE : ~0u;
    return REAL(renameat2)(from_directory, from, to_directory, to, flags);
}

// One entry is lost where a long listing resumes.
struct dirent64 *readdir64(DIR *directory)
{
    static int entries;
    if (hits("missing-entry", dirfd(directory)) && ++entries == 300)
        REAL(readdir64)(directory);
    return REAL(readdir64)(directory);
}

int unlink(const char *path)
{
    if (is("unlink-frees-data") && strstr(path, "/proc/self/fd/") && truncate(path, 0) != 0)
        errno = 0;
    return is("undeletable") && strstr(path, "/proc/self/fd/") ? fail(EIO) : REAL(unlink)(path);
}

int utimensat(int directory, const char *path, const struct timespec times[2], int flags)
{
    if (!is("coarse-times"))
        return REAL(utimensat)(directory, path, times, flags);
    struct timespec coarse[2] = {{times[0].tv_sec, 0}, {times[1].tv_sec, 0}};
    return REAL(utimensat)(directory, path, coarse, flags);
}

int flock(int fd, int operation)
{
    return hits("no-locks", fd) ? 0 : REAL(flock)(fd, operation);
}

int fallocate(int fd, int mode, off_t offset, off_t length)
{
    return hits("no-fallocate", fd) ? 0 : REAL(fallocate)(fd, mode, offset, length);
}

int lsetxattr(const char *path, const char *name, const void *value, size_t size, int flags)
{
    if (is("no-xattrs"))
        return fail(EOPNOTSUPP);
    return REAL(lsetxattr)(path, name, value, is("short-xattr") && size > 255 ? 255 : size, flags);
}
