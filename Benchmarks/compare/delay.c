// A FUSE filesystem with two disk images in memory, `meta` and `data`, that answer with the latency of a disk array.
//
//     delay MOUNTPOINT IMAGE-BYTES RESIDENT-BYTES
//
// Each image transfers one request at a time at its bandwidth, which reads and writes share. A read, write or flush
// then completes after a fixed latency, however many others are in flight. The file `control` returns the numbers of
// reads, writes and flushes so far, and takes two commands: a latency in µs with an optional bandwidth in MiB/s, and
// `erase`, which zeroes both images. The program runs until it is unmounted.
//
// A block that repeats one byte after its first eight takes no memory, so the streams of the benchmark can be long.
// Other blocks come from one pool, whose first RESIDENT-BYTES are touched in advance, so that no filesystem pays for
// page faults.
#define _GNU_SOURCE
#define FUSE_USE_VERSION 312
#include <err.h>
#include <errno.h>
#include <fuse_lowlevel.h>
#include <malloc.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <time.h>

enum { Block = 4096, HeadBytes = 8, MaxTransfer = 1 << 20, MaxInFlight = 512, Day = 86400, Second = 1000000000 };
enum { Control = FUSE_ROOT_ID + 1, Meta, Data, InodeCount };
enum request_kind { Read, Write, Flush, KindCount };

static const char *const names[InodeCount] = { [Control] = "control", [Meta] = "meta", [Data] = "data" };
static atomic_long latency_ns, mib_per_second, requests[KindCount], busy_until_ns[InodeCount];
static size_t image_bytes, resident_bytes;
static atomic_size_t used_bytes;
static char *pool;

// Writes of single sectors may share a block.
static pthread_mutex_t partial_mutex = PTHREAD_MUTEX_INITIALIZER;

// The blocks of `meta`, then those of `data`.
static struct block {
    char *bytes; // If null, the block is `head` followed by `fill`.
    char head[HeadBytes], fill;
} *blocks;

static size_t table_bytes(void)
{
    return 2 * image_bytes / Block * sizeof *blocks;
}

static struct block *block_of(fuse_ino_t inode, size_t offset)
{
    return &blocks[((inode - Meta) * image_bytes + offset) / Block];
}

static void load(const struct block *block, char *target)
{
    if (block->bytes) {
        memcpy(target, block->bytes, Block);
    } else {
        memset(target, block->fill, Block);
        memcpy(target, block->head, HeadBytes);
    }
}

static void store(struct block *block, const char *source)
{
    if (block->bytes) {
        memcpy(block->bytes, source, Block);
    } else if (memcmp(source + HeadBytes, source + HeadBytes + 1, Block - HeadBytes - 1)) {
        block->bytes = memcpy(pool + atomic_fetch_add(&used_bytes, Block), source, Block);
    } else {
        memcpy(block->head, source, HeadBytes);
        block->fill = source[HeadBytes];
    }
}

static void store_part(struct block *block, size_t offset, const char *source, size_t length)
{
    char whole[Block];
    pthread_mutex_lock(&partial_mutex);
    load(block, whole);
    memcpy(whole + offset, source, length);
    store(block, whole);
    pthread_mutex_unlock(&partial_mutex);
}

// No request may be in flight.
static void erase(void)
{
    madvise(blocks, table_bytes(), MADV_DONTNEED);
    if (used_bytes > resident_bytes)
        madvise(pool + resident_bytes, used_bytes - resident_bytes, MADV_DONTNEED);
    used_bytes = 0;
}

// Counts a request, and returns the time at which it completes; zero without latency and bandwidth limit.
static struct timespec begin(enum request_kind kind, fuse_ino_t inode, size_t bytes)
{
    struct timespec time = { 0 };
    long latency = latency_ns, bandwidth = mib_per_second << 20;
    requests[kind]++;
    if (latency == 0 && bandwidth == 0)
        return time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    long now = time.tv_sec * Second + time.tv_nsec, transferred = now, busy = busy_until_ns[inode];
    if (bandwidth > 0 && bytes > 0) {
        do
            transferred = (busy > now ? busy : now) + bytes * Second / bandwidth;
        while (!atomic_compare_exchange_weak(&busy_until_ns[inode], &busy, transferred));
    }
    return (struct timespec){ (transferred + latency) / Second, (transferred + latency) % Second };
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
    long microseconds = strtol(command, &end, 10), bandwidth = *end == ' ' ? strtol(end, &end, 10) : 0;
    if (!strcmp(command, "erase\n")) {
        erase();
    } else if (end > command && !strcmp(end, "\n") && microseconds >= 0 && bandwidth >= 0) {
        latency_ns = microseconds * 1000;
        mib_per_second = bandwidth;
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
    size_t first = offset / Block * Block, end = offset + size < image_bytes ? offset + size : image_bytes;
    sleep_until(begin(Read, inode, size));

    // The allocator returns a buffer that is still in the CPU's cache.
    char *buffer = malloc(size + 2 * Block);
    if (!buffer)
        err(1, "cannot allocate a buffer");
    for (size_t at = first; at < end; at += Block)
        load(block_of(inode, at), buffer + (at - first));
    fuse_reply_buf(request, buffer + (offset - first), end > (size_t)offset ? end - offset : 0);
    free(buffer);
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
    struct timespec completion = begin(Write, inode, size);
    for (size_t at = offset, length; at < offset + size; at += length) {
        length = Block - at % Block < offset + size - at ? Block - at % Block : offset + size - at;
        if (length == Block)
            store(block_of(inode, at), source + (at - offset));
        else
            store_part(block_of(inode, at), at % Block, source + (at - offset), length);
    }
    sleep_until(completion);
    fuse_reply_write(request, size);
}

static void on_fsync(fuse_req_t request, fuse_ino_t inode, int is_data_only, struct fuse_file_info *file)
{
    sleep_until(begin(Flush, inode, 0));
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
    if (argc != 4 || !(image_bytes = atol(argv[2]) / Block * Block))
        errx(2, "Usage: delay MOUNTPOINT IMAGE-BYTES RESIDENT-BYTES");
    resident_bytes = atol(argv[3]) / Block * Block;
    if (resident_bytes > 2 * image_bytes)
        resident_bytes = 2 * image_bytes;
    blocks = mmap(NULL, table_bytes(), PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
    pool = mmap(NULL, 2 * image_bytes, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
    if (blocks == MAP_FAILED || pool == MAP_FAILED)
        err(1, "cannot allocate the images");
    madvise(pool, 2 * image_bytes, MADV_HUGEPAGE);
    for (size_t at = 0; at < resident_bytes; at += 4096)
        pool[at] = 1;

    mallopt(M_ARENA_MAX, 1);
    mallopt(M_MMAP_THRESHOLD, 16 * MaxTransfer);
    mallopt(M_TRIM_THRESHOLD, MaxInFlight * MaxTransfer);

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
