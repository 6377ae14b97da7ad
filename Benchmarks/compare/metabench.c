// Creates, stats or unlinks COUNT files in one directory on one thread, and prints the operations per second.
// stat visits the files in a fixed pseudo-random order. The run stops early after SECONDS, if given.
#include <err.h>
#include <fcntl.h>
#include <limits.h>
#include <math.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

static double now(void)
{
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    return time.tv_sec + time.tv_nsec * 1e-9;
}

static int create_file(const char *path)
{
    int file = open(path, O_CREAT | O_RDWR, 0644);
    return file < 0 ? -1 : close(file);
}

static int stat_file(const char *path)
{
    struct stat status;
    return stat(path, &status);
}

// A Fisher-Yates shuffle, driven by xorshift64 with a fixed seed.
static void shuffle(unsigned *numbers, long count)
{
    uint64_t state = 88172645463325252ULL;
    for (long i = count - 1; i > 0; i--) {
        state ^= state << 13;
        state ^= state >> 7;
        state ^= state << 17;
        long j = state % (i + 1);
        unsigned number = numbers[i];
        numbers[i] = numbers[j];
        numbers[j] = number;
    }
}

int main(int argc, char **argv)
{
    const char *name = argc > 3 ? argv[1] : "";
    int (*operation)(const char *) =
        !strcmp(name, "create") ? create_file :
        !strcmp(name, "stat") ? stat_file :
        !strcmp(name, "unlink") ? unlink : NULL;
    if (!operation)
        errx(2, "Usage: metabench create|stat|unlink DIR COUNT [SECONDS]");
    long count = atol(argv[3]), done;
    double limit = argc > 4 ? atof(argv[4]) : INFINITY;

    unsigned *numbers = calloc(count, sizeof *numbers);
    if (!numbers)
        err(1, "calloc");
    for (long i = 0; i < count; i++)
        numbers[i] = i;
    if (operation == stat_file)
        shuffle(numbers, count);

    double start = now();
    for (done = 0; done < count; done++) {
        char path[PATH_MAX];
        if (done % 64 == 0 && now() - start > limit)
            break;
        snprintf(path, sizeof path, "%s/f-%u", argv[2], numbers[done]);
        if (operation(path))
            err(1, "%s %s", name, path);
    }
    printf("%.0f\n", done / (now() - start));
    if (done < count)
        warnx("%s reached the time limit after %ld of %ld files", name, done, count);
    return 0;
}
