/* Preloaded into the programs of a second machine. The ports in MARSAD_TEST_OWN_PORTS of 127.0.0.1 are really those of 127.0.0.2, so its
 * servers have the same addresses as the first machine's and are other servers all the same. */

#define _GNU_SOURCE
#include <arpa/inet.h>
#include <dlfcn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static int redirected(const char *name, int socket, const struct sockaddr *address, socklen_t length) {
  int (*real)(int, const struct sockaddr *, socklen_t);
  *(void **)&real = dlsym(RTLD_NEXT, name);
  if (address->sa_family != AF_INET) return real(socket, address, length);
  struct sockaddr_in moved = *(const struct sockaddr_in *)address;
  char port[16];
  snprintf(port, sizeof port, ",%d,", ntohs(moved.sin_port));
  if (ntohl(moved.sin_addr.s_addr) == INADDR_LOOPBACK && strstr(getenv("MARSAD_TEST_OWN_PORTS"), port))
    moved.sin_addr.s_addr = htonl(INADDR_LOOPBACK + 1);
  return real(socket, (const struct sockaddr *)&moved, sizeof moved);
}

int bind(int socket, __CONST_SOCKADDR_ARG address, socklen_t length) {
  return redirected("bind", socket, address.__sockaddr__, length);
}

int connect(int socket, __CONST_SOCKADDR_ARG address, socklen_t length) {
  return redirected("connect", socket, address.__sockaddr__, length);
}
