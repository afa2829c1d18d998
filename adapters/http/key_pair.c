#include "adapters/http/key_pair.h"

#include <openssl/err.h>
#include <openssl/pem.h>

bool key_pair_fits(const char *cert_pem, const char *key_pem)
{
    char no_password[] = ""; /* or OpenSSL would ask for one at the terminal */
    BIO *cert_text = BIO_new_mem_buf(cert_pem, -1), *key_text = BIO_new_mem_buf(key_pem, -1);
    X509 *cert = cert_text ? PEM_read_bio_X509(cert_text, NULL, NULL, no_password) : NULL;
    EVP_PKEY *key = key_text ? PEM_read_bio_PrivateKey(key_text, NULL, NULL, no_password) : NULL;
    bool fits = cert && key && X509_check_private_key(cert, key) == 1;

    ERR_clear_error();
    EVP_PKEY_free(key);
    X509_free(cert);
    BIO_free(key_text);
    BIO_free(cert_text);
    return fits;
}
