// A FUSE filesystem with two disk images in memory, `meta` and `data`, that answer with the latency of a disk array.
//
//     delay MOUNTPOINT IMAGE-BYTES RESIDENT-BYTES
//
// A read, write or flush completes a fixed time after it arrived, however many others are in flight. The file `control`
// returns the numbers of reads, writes and flushes so far, and takes two commands: a latency in µs, and `erase`, which
// zeroes both images. The program runs until it is unmounted.
//
// The images are sparse and take their chunks from one pool. The first RESIDENT-BYTES of the pool are touched in
// advance, so that no filesystem pays for page faults.
#define _GNU_SOURCE
#define FUSE_USE_VERSION 312
#include <err.h>
#include <errno.h>
#include <fuse_lowlevel.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <time.h>

enum { Chunk = 64 << 10, MaxTransfer = 1 << 20, MaxInFlight = 512, Day = 86400 };
enum { Control = FUSE_ROOT_ID + 1, Meta, Data, InodeCount };
enum request_kind { Read, Write, Flush, KindCount };

static const char *const names[InodeCount] = { [Control] = "control", [Meta] = "meta", [Data] = "data" };
static const char zeros[Chunk];
static atomic_long latency_ns, requests[KindCount];
static size_t image_bytes, resident_bytes, used_bytes;
static char *pool;
static pthread_mutex_t pool_mutex = PTHREAD_MUTEX_INITIALIZER;

// The chunks of `meta`, then those of `data`; null if never written.
static char *_Atomic *chunks;

static char *_Atomic *slot_of(fuse_ino_t inode, size_t offset)
{
    return &chunks[((inode - Meta) * image_bytes + offset) / Chunk];
}

static size_t length_in_chunk(size_t offset, size_t end)
{
    size_t rest = Chunk - offset % Chunk;
    return rest < end - offset ? rest : end - offset;
}

static char *allocate(char *_Atomic *slot, int must_clear)
{
    pthread_mutex_lock(&pool_mutex);
    if (!*slot) {
        if (must_clear)
            memset(pool + used_bytes, 0, Chunk);
        *slot = pool + used_bytes;
        used_bytes += Chunk;
    }
    pthread_mutex_unlock(&pool_mutex);
    return *slot;
}

// No request may be in flight.
static void erase(void)
{
    memset(chunks, 0, 2 * image_bytes / Chunk * sizeof *chunks);
    if (used_bytes > resident_bytes)
        madvise(pool + resident_bytes, used_bytes - resident_bytes, MADV_DONTNEED);
    used_bytes = 0;
}

// Counts a request, and returns the time at which it completes; zero without latency.
static struct timespec begin(enum request_kind kind)
{
    struct timespec time = { 0 };
    long latency = latency_ns;
    requests[kind]++;
    if (latency > 0) {
        clock_gettime(CLOCK_MONOTONIC, &time);
        long nanoseconds = time.tv_nsec + latency;
        time = (struct timespec){ time.tv_sec + nanoseconds / 1000000000, nanoseconds % 1000000000 };
    }
    return time;
}

static void sleep_until(struct timespec time)
{
    while (time.tv_sec && clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &time, NULL) == EINTR) {
    }
}

static void read_control(fuse_req_t request, size_t size, size_t offset)
{
    char text[80];
    size_t length = snprintf(text, sizeof text, "%ld %ld %ld\n", +requests[Read], +requests[Write], +requests[Flush]);
    fuse_reply_buf(request, text, offset > 0 ? 0 : length < size ? length : size);
}

static void write_control(fuse_req_t request, const char *source, size_t size)
{
    char command[32] = "", *end;
    memcpy(command, source, size < sizeof command ? size : sizeof command - 1);
    long microseconds = strtol(command, &end, 10);
    if (!strcmp(command, "erase\n")) {
        erase();
    } else if (end > command && !strcmp(end, "\n") && microseconds >= 0) {
        latency_ns = microseconds * 1000;
    } else {
        fuse_reply_err(request, EINVAL);
        return;
    }
    fuse_reply_write(request, size);
}

static void on_read(fuse_req_t request, fuse_ino_t inode, size_t size, off_t offset, struct fuse_file_info *file)
{
    if (inode == Control)
        return read_control(request, size, offset);
    struct timespec completion = begin(Read);
    struct iovec parts[size / Chunk + 2];
    int count = 0;
    size_t end = offset + size < image_bytes ? offset + size : image_bytes;
    for (size_t at = offset; at < end; at += parts[count++].iov_len) {
        char *chunk = *slot_of(inode, at);
        parts[count] = (struct iovec){ chunk ? chunk + at % Chunk : (char *)zeros, length_in_chunk(at, end) };
    }
    sleep_until(completion);
    fuse_reply_iov(request, parts, count);
}

static void on_write(
    fuse_req_t request, fuse_ino_t inode, const char *source, size_t size, off_t offset, struct fuse_file_info *file)
{
    if (inode == Control)
        return write_control(request, source, size);
    if (offset + size > image_bytes) {
        fuse_reply_err(request, ENOSPC);
        return;
    }
    struct timespec completion = begin(Write);
    for (size_t at = offset, length; at < offset + size; at += length) {
        length = length_in_chunk(at, offset + size);
        memcpy(allocate(slot_of(inode, at), length < Chunk) + at % Chunk, source + (at - offset), length);
    }
    sleep_until(completion);
    fuse_reply_write(request, size);
}

static void on_fsync(fuse_req_t request, fuse_ino_t inode, int is_data_only, struct fuse_file_info *file)
{
    sleep_until(begin(Flush));
    fuse_reply_err(request, 0);
}

static struct stat attributes_of(fuse_ino_t inode)
{
    return (struct stat){
        .st_ino = inode,
        .st_mode = inode == FUSE_ROOT_ID ? S_IFDIR | 0700 : S_IFREG | 0600,
        .st_nlink = 1,
        .st_size = inode >= Meta ? image_bytes : 0,
    };
}

static void on_lookup(fuse_req_t request, fuse_ino_t parent, const char *name)
{
    struct fuse_entry_param entry = { .ino = Control, .attr_timeout = Day, .entry_timeout = Day };
    while (entry.ino < InodeCount && strcmp(names[entry.ino], name))
        entry.ino++;
    entry.attr = attributes_of(entry.ino);
    if (entry.ino < InodeCount)
        fuse_reply_entry(request, &entry);
    else
        fuse_reply_err(request, ENOENT);
}

static void on_getattr(fuse_req_t request, fuse_ino_t inode, struct fuse_file_info *file)
{
    struct stat attributes = attributes_of(inode);
    fuse_reply_attr(request, &attributes, Day);
}

static void on_open(fuse_req_t request, fuse_ino_t inode, struct fuse_file_info *file)
{
    file->direct_io = inode == Control;
    fuse_reply_open(request, file);
}

static void on_init(void *context, struct fuse_conn_info *connection)
{
    connection->max_write = MaxTransfer;
    connection->max_background = MaxInFlight;
    connection->congestion_threshold = MaxInFlight;
}

int main(int argc, char **argv)
{
    static const struct fuse_lowlevel_ops operations = {
        .init = on_init, .lookup = on_lookup, .getattr = on_getattr, .open = on_open,
        .read = on_read, .write = on_write, .fsync = on_fsync,
    };
    if (argc != 4 || !(image_bytes = atol(argv[2]) / Chunk * Chunk))
        errx(2, "Usage: delay MOUNTPOINT IMAGE-BYTES RESIDENT-BYTES");
    resident_bytes = atol(argv[3]) / Chunk * Chunk;
    if (resident_bytes > 2 * image_bytes)
        resident_bytes = 2 * image_bytes;
    chunks = calloc(2 * image_bytes / Chunk, sizeof *chunks);
    pool = mmap(NULL, 2 * image_bytes, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
    if (!chunks || pool == MAP_FAILED)
        err(1, "cannot allocate the images");
    madvise(pool, 2 * image_bytes, MADV_HUGEPAGE);
    for (size_t at = 0; at < resident_bytes; at += 4096)
        pool[at] = 1;

    // By default, each sleep may last 50 µs longer. Threads inherit the setting.
    prctl(PR_SET_TIMERSLACK, 1);
    struct fuse_args arguments = FUSE_ARGS_INIT(1, argv);
    struct fuse_session *session = fuse_session_new(&arguments, &operations, sizeof operations, NULL);
    if (!session || fuse_session_mount(session, argv[1]))
        errx(1, "cannot mount %s", argv[1]);
    struct fuse_loop_config *threads = fuse_loop_cfg_create();
    fuse_loop_cfg_set_max_threads(threads, MaxInFlight);
    return fuse_session_loop_mt(session, threads) != 0;
}
