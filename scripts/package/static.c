/*
 * Linked into the static program only. Without it, glibc loads the host's modules for names
 * (myhostname, mdns, resolve), and with them the host's C library, which ends the process. `files`
 * and `dns` are built in since glibc 2.34.
 */
#include <nss.h>

__attribute__((constructor)) static void use_built_in_lookups(void)
{
    (void)__nss_configure_lookup("hosts", "files dns");
    (void)__nss_configure_lookup("passwd", "files");
    (void)__nss_configure_lookup("services", "files");
}
