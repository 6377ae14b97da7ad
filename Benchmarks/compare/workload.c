// Repeats one operation until a count or a time limit is reached, and prints four numbers: the operations, the elapsed
// seconds, the CPU seconds, and the median duration of an operation in µs (0 without -m).
//
// The CPU time is that of this program, of its children and of the processes in $FSPIDS. It includes an fsync of the
// directory $FSROOT at the end, which the elapsed time does not: deferred work counts for the operation that caused it.
#define _GNU_SOURCE
#include <dirent.h>
#include <err.h>
#include <fcntl.h>
#include <limits.h>
#include <math.h>
#include <spawn.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

static const char usage[] =
    "Usage: workload [OPTIONS] create|stat|unlink|list DIR...\n"
    "       workload [OPTIONS] restat|read|write|append FILE...\n"
    "       workload [OPTIONS] run PROGRAM [ARGUMENT...]\n"
    "Several paths get one process each, and their operations are added.\n"
    "  -n COUNT    files, blocks or runs\n"
    "  -t SECONDS  time limit\n"
    "  -l          start again after COUNT, until the time limit\n"
    "  -r          in a fixed pseudo-random order\n"
    "  -b BYTES    block size (default: 4096)\n"
    "  -d          direct I/O\n"
    "  -f WRITES   fsync after this many writes, and at the end\n"
    "  -m          measure the median duration";

enum { MaxSamples = 1 << 20 };

static long count = LONG_MAX, block = 4096, sync_interval;
static double limit = INFINITY;
static int is_looping, is_random, direct_flag;
static unsigned *order;
static float *samples;

// The state of one process.
static char **arguments, *buffer;
static const char *path;
static int worker, file = -1;
static DIR *directory;

static double read_clock(clockid_t clock)
{
    struct timespec time = { 0 };
    clock_gettime(clock, &time);
    return time.tv_sec + time.tv_nsec * 1e-9;
}

static double now(void) { return read_clock(CLOCK_MONOTONIC); }

static double cpu_time(void)
{
    struct rusage children;
    getrusage(RUSAGE_CHILDREN, &children);
    double sum = read_clock(CLOCK_PROCESS_CPUTIME_ID) + children.ru_utime.tv_sec + children.ru_stime.tv_sec
        + (children.ru_utime.tv_usec + children.ru_stime.tv_usec) * 1e-6;
    char *rest = getenv("FSPIDS");
    clockid_t clock;
    for (pid_t process; rest && (process = strtol(rest, &rest, 10)) > 0;) {
        if (clock_getcpuclockid(process, &clock) == 0)
            sum += read_clock(clock);
    }
    return sum;
}

// Some filesystems cannot sync a directory.
static void settle(void)
{
    int root = getenv("FSROOT") ? open(getenv("FSROOT"), O_RDONLY) : -1;
    if (root >= 0) {
        fsync(root);
        close(root);
    }
}

// Each operation returns 1, or 0 if nothing is left to do.
static int checked(long result, const char *name)
{
    if (result < 0)
        err(1, "%s", name);
    return 1;
}

static const char *file_name(long number)
{
    static char name[PATH_MAX];
    snprintf(name, sizeof name, "%s/%c-%ld", path, 'f' + worker, number);
    return name;
}

static int create_file(long number)
{
    int created = open(file_name(number), O_CREAT | O_RDWR, 0644);
    return checked(created < 0 ? -1 : close(created), path);
}

static int stat_file(long number) { return checked(stat(file_name(number), &(struct stat){ 0 }), path); }
static int stat_again(long number) { return checked(stat(path, &(struct stat){ 0 }), path); }
static int unlink_file(long number) { return checked(unlink(file_name(number)), path); }

static int list_name(long number)
{
    if (!directory && !(directory = opendir(path)))
        err(1, "%s", path);
    return readdir(directory) != NULL;
}

static void open_once(int flags)
{
    if (file >= 0)
        return;
    checked(file = open(path, flags | direct_flag, 0644), path);
    posix_fadvise(file, 0, 0, is_random ? POSIX_FADV_RANDOM : POSIX_FADV_SEQUENTIAL);
}

static int transferred(ssize_t bytes)
{
    if (checked(bytes, path) && bytes != block)
        errx(1, "%s: only %zd of %ld bytes were transferred", path, bytes, block);
    return 1;
}

static int read_block(long number)
{
    open_once(O_RDONLY);
    return transferred(pread(file, buffer, block, number * block));
}

static int write_block(long number)
{
    open_once(O_WRONLY | O_CREAT);
    return transferred(pwrite(file, buffer, block, number * block));
}

static int append_block(long number)
{
    open_once(O_WRONLY | O_APPEND);
    return transferred(write(file, buffer, block));
}

static void await_child(const char *name)
{
    int status;
    if (wait(&status) < 0 || status != 0)
        errx(1, "%s failed", name);
}

static int run_program(long number)
{
    posix_spawn_file_actions_t actions;
    posix_spawn_file_actions_init(&actions);
    posix_spawn_file_actions_addopen(&actions, STDOUT_FILENO, "/dev/null", O_WRONLY, 0);
    if (posix_spawnp(NULL, path, &actions, NULL, arguments, environ))
        errx(1, "cannot start %s", path);
    posix_spawn_file_actions_destroy(&actions);
    await_child(path);
    return 1;
}

static const struct operation {
    const char *name;
    int (*perform)(long number);

    // Operations between two readings of the clock, which would otherwise slow the fastest ones.
    int stride;
} operations[] = {
    { "create", create_file, 4 }, { "stat", stat_file, 16 }, { "restat", stat_again, 16 },
    { "unlink", unlink_file, 4 }, { "list", list_name, 1024 }, { "read", read_block, 8 },
    { "write", write_block, 4 }, { "append", append_block, 1 }, { "run", run_program, 1 }, { 0 },
};

// xorshift64 with a fixed seed.
static uint64_t next_random(void)
{
    static uint64_t state = 88172645463325252ULL;
    state ^= state << 13;
    state ^= state >> 7;
    return state ^= state << 17;
}

// A Fisher-Yates shuffle.
static void shuffle(void)
{
    if (!(order = calloc(count, sizeof *order)))
        errx(2, "-r needs a smaller -n");
    for (long i = 0; i < count; i++) {
        long j = next_random() % (i + 1);
        order[i] = order[j];
        order[j] = i;
    }
}

static long repeat(const struct operation *operation, double start)
{
    long done;
    for (done = 0; done < count || is_looping; done++) {
        if (done > 0 && done % operation->stride == 0 && now() - start > limit)
            break;
        double before = samples ? now() : 0;
        if (!operation->perform(order ? order[done % count] : done % count))
            break;
        if (samples)
            samples[done % MaxSamples] = now() - before;
        if (sync_interval && (done + 1) % sync_interval == 0)
            checked(fsync(file), path);
    }
    if (sync_interval)
        checked(fsync(file), path);
    if (file >= 0)
        checked(close(file), path);
    return done;
}

static long repeat_concurrently(const struct operation *operation, double start, int workers)
{
    long *done = mmap(NULL, workers * sizeof *done, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0), sum = 0;
    for (worker = 0; worker < workers; worker++) {
        path = arguments[worker];
        pid_t child = fork();
        if (checked(child, "fork") && child == 0) {
            done[worker] = repeat(operation, start);
            _exit(0);
        }
    }
    for (int i = 0; i < workers; i++)
        await_child(operation->name);
    for (int i = 0; i < workers; i++)
        sum += done[i];
    return sum;
}

static int compare_samples(const void *left, const void *right)
{
    return (*(const float *)left > *(const float *)right) - (*(const float *)left < *(const float *)right);
}

static double median(long done)
{
    long taken = done < MaxSamples ? done : MaxSamples;
    qsort(samples, taken, sizeof *samples, compare_samples);
    return samples[taken / 2];
}

static const struct operation *parse(int argc, char **argv)
{
    for (int option; (option = getopt(argc, argv, "+n:t:lrb:df:m")) != -1;) {
        switch (option) {
        case 'n': count = atol(optarg); break;
        case 't': limit = atof(optarg); break;
        case 'l': is_looping = 1; break;
        case 'r': is_random = 1; break;
        case 'b': block = atol(optarg); break;
        case 'd': direct_flag = O_DIRECT; break;
        case 'f': sync_interval = atol(optarg); break;
        case 'm': samples = calloc(MaxSamples, sizeof *samples); break;
        default: errx(2, "%s", usage);
        }
    }
    const struct operation *operation = operations;
    while (optind < argc && operation->name && strcmp(operation->name, argv[optind]))
        operation++;
    if (argc - optind < 2 || !operation->name || count < 1 || block < 1 || block % 4096)
        errx(2, "%s", usage);
    arguments = argv + optind + 1;
    path = arguments[0];
    return operation;
}

int main(int argc, char **argv)
{
    const struct operation *operation = parse(argc, argv);
    int workers = operation->perform == run_program ? 1 : argv + argc - arguments;
    if (!(buffer = aligned_alloc(4096, block)))
        err(1, "aligned_alloc");
    for (long i = 0; i < block / 8; i++)
        ((uint64_t *)buffer)[i] = next_random();
    if (is_random)
        shuffle();

    settle();
    double cpu = cpu_time(), start = now();
    long done = workers == 1 ? repeat(operation, start) : repeat_concurrently(operation, start, workers);
    double elapsed = now() - start;
    settle();
    cpu = cpu_time() - cpu;
    printf("%ld %.6f %.6f %.1f\n", done, elapsed, cpu, samples ? median(done) * 1e6 : 0);
    return 0;
}
