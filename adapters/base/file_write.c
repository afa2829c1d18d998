/* flock() is not in POSIX, whose locks do not work on a folder. */
#define _DEFAULT_SOURCE  /* NOLINT(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp) */
#define _DARWIN_C_SOURCE /* NOLINT(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp) */
#include "adapters/base/file_write.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include "adapters/base/out_of_memory.h"

/* A temporary file is called NAME.coalmine-PID.tmp. */
#define TEMPORARY_MARK ".coalmine-"
#define TEMPORARY_END ".tmp"

static bool write_all(int fd, const struct strbuf *text)
{
    for (size_t done = 0; done < text->len;) {
        const ssize_t count = write(fd, text->data + done, text->len - done);

        if (count < 0 && errno != EINTR)
            return false;
        done += count > 0 ? (size_t)count : 0;
    }
    return true;
}

/* Close `fd` and return `ok`, or false if closing fails. An earlier failure keeps its errno. */
static bool close_after(int fd, bool ok)
{
    const int error = errno;
    const bool closed = fd >= 0 && close(fd) == 0;

    if (!ok)
        errno = error;
    return ok && closed;
}

/*
 * Give `fd` the owner, group and mode of the old file, as far as permitted. Only root may change
 * the owner, but we may still be allowed to set the group.
 */
static bool keep_attributes(int fd, const struct stat *old)
{
    mode_t mode = old->st_mode & 07777;

    if (fchown(fd, old->st_uid, old->st_gid) != 0) {
        mode &= (mode_t)~S_ISUID;
        if (fchown(fd, (uid_t)-1, old->st_gid) != 0)
            mode &= (mode_t)~S_ISGID;
    }
    return fchmod(fd, mode) == 0 || errno == EPERM || errno == ENOTSUP; /* as on FAT */
}

void file_mark_in_use(int fd)
{
    struct flock lock = {.l_type = F_RDLCK, .l_whence = SEEK_SET};

    if (fd >= 0)
        (void)fcntl(fd, F_SETLK, &lock); /* some file systems have no locks */
}

/* Check whether another process has a lock on the file: that of file_mark_in_use(), or SQLite's. */
static bool is_in_use(const char *path)
{
    struct flock lock = {.l_type = F_WRLCK, .l_whence = SEEK_SET};
    const int fd = open(path, O_RDONLY | O_NONBLOCK | O_NOFOLLOW | O_CLOEXEC);

    if (fd < 0)
        return errno == EACCES; /* another user's private file may be in use */
    return close_after(fd, fcntl(fd, F_GETLK, &lock) == 0 && lock.l_type != F_UNLCK);
}

/*
 * Write and sync `text` to a temporary file with the attributes of `old`, which is NULL for a new
 * file. The copy of a private file is private from its first byte.
 */
static bool write_copy(const char *path, const struct stat *old, const struct strbuf *text)
{
    const int fd = open(path, O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, old ? 0600 : 0666);

    file_mark_in_use(fd);
    return close_after(fd, fd >= 0 && write_all(fd, text) && (!old || keep_attributes(fd, old)) &&
                               (fsync(fd) == 0 || errno == EINVAL));
}

static bool is_as_seen(const char *path, const struct file_seen *seen)
{
    FILE *file = fopen(path, "rb");
    bool same = file ? seen->bytes != NULL : seen->bytes == NULL && errno == ENOENT;
    size_t at = 0, count = 0;
    char block[4096];

    for (bool more = file != NULL; more && same; more = count == sizeof block, at += count) {
        count = fread(block, 1, sizeof block, file);
        same = count <= seen->len - at && memcmp(block, seen->bytes + at, count) == 0;
    }
    if (file)
        (void)fclose(file);
    errno = ESTALE;
    return same && at == seen->len;
}

static const char *folder_of(const char *path, char ret_folder[PATH_MAX])
{
    const char *slash = strrchr(path, '/');

    (void)snprintf(ret_folder, PATH_MAX, "%.*s.", slash ? (int)(slash + 1 - path) : 0, path);
    return ret_folder;
}

/* Check whether this is a temporary file whose process has ended. */
static int is_abandoned(const struct dirent *entry)
{
    const char *mark = NULL;
    char *end;
    long pid;

    for (const char *at = entry->d_name; (at = strstr(at, TEMPORARY_MARK)) != NULL; at++)
        mark = at;
    if (!mark)
        return false;
    pid = strtol(mark + strlen(TEMPORARY_MARK), &end, 10);
    return pid > 0 && pid <= INT_MAX && strcmp(end, TEMPORARY_END) == 0 &&
           kill((pid_t)pid, 0) != 0 && errno == ESRCH;
}

static void remove_abandoned(const char *folder)
{
    struct dirent **entries = NULL;
    const int count = scandir(folder, &entries, is_abandoned, NULL);
    char path[PATH_MAX + NAME_MAX + 1];

    for (int i = 0; i < count; i++) {
        (void)snprintf(path, sizeof path, "%s/%s", folder, entries[i]->d_name);
        if (!is_in_use(path)) /* its process may run in another container */
            (void)unlink(path);
        free(entries[i]);
    }
    free(entries);
}

void file_name_temporary(struct strbuf *out, const char *path)
{
    static _Thread_local char cleaned[PATH_MAX]; /* many files in one folder need one search */
    char folder[PATH_MAX];

    if (strcmp(folder_of(path, folder), cleaned) != 0)
        remove_abandoned(folder_of(path, cleaned));
    strbuf_addf(out, "%s" TEMPORARY_MARK "%ld" TEMPORARY_END, path, (long)getpid());
    /* A killed process may have had our id, and a running one may have it in another container. */
    if (!out->failed && !is_in_use(out->data))
        (void)unlink(out->data);
}

/*
 * Rename `copy` to `path`. If `seen` is given, first check that the file is unchanged. A lock on
 * the folder keeps another command from renaming between our check and our rename.
 */
static bool put_in_place(const char *copy, const char *path, const struct file_seen *seen)
{
    char name[PATH_MAX];
    const int folder = open(folder_of(path, name), O_RDONLY | O_CLOEXEC);
    bool ok;

    if (folder >= 0 && seen)
        (void)flock(folder, LOCK_EX); /* some file systems have no locks */
    ok = (!seen || is_as_seen(path, seen)) && rename(copy, path) == 0;
    if (ok && folder >= 0)
        (void)fsync(folder);
    (void)close_after(folder, ok);
    return ok;
}

static bool replace(const char *path, const struct file_seen *seen, const struct strbuf *text)
{
    struct strbuf copy = STRBUF_INIT;
    struct unfinished work = {0};
    struct stat old;
    const bool exists = stat(path, &old) == 0;
    bool ok;
    int error;

    /* A rename would replace a device or a pipe, such as /dev/null, with a file. */
    if (!text->failed && exists && !S_ISREG(old.st_mode)) {
        const int fd = open(path, O_WRONLY | O_CLOEXEC);

        return close_after(fd, fd >= 0 && write_all(fd, text));
    }
    file_name_temporary(&copy, path);
    work.path = copy.data;
    unfinished_add(&work);
    errno = ENOMEM;
    ok = !text->failed && !copy.failed && write_copy(copy.data, exists ? &old : NULL, text) &&
         put_in_place(copy.data, path, seen);
    error = errno;
    if (!ok)
        (void)unlink(strbuf_str(&copy));
    unfinished_drop(&work);
    strbuf_release(&copy);
    errno = error;
    return ok;
}

bool file_write(const char *path, const struct strbuf *text)
{
    return replace(path, NULL, text);
}

bool file_rewrite(const char *path, struct file_seen seen, const struct strbuf *text)
{
    return replace(path, &seen, text);
}

const char *file_write_problem(int error)
{
    return error == ESTALE ? "it has changed since it was read, so it is not replaced; run the "
                             "command again"
                           : strerror(error);
}
