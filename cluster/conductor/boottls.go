// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"cmp"
	"crypto/tls"
	"fmt"
	"log"
	"log/slog"
	"net"
	"net/http"
	"strings"
	"sync/atomic"
	"time"

	"ferrite/cluster/certs"
	"ferrite/deploy/bootserver"
)

// BootTLS returns the configuration that has the certificate of boot_tls_listen; nil = there is none.
func (c Config) BootTLS() *tls.Config { return cmp.Or(c.Boot.TLS.Own, c.APITLS) }

// listenBootTLS starts the boot server's second listener, if there is one. It comes first, because the plain one names its port.
func (c *core) listenBootTLS(s *bootserver.Server) error {
	if s.TLS.Listen == "" {
		return nil
	}
	if c.cfg.BootTLS() == nil {
		return fmt.Errorf("boot_tls_listen %s has no certificate: set boot_tls_cert", s.TLS.Listen)
	}
	ln, err := c.cfg.listen(s.TLS.Listen)
	if err != nil {
		return fmt.Errorf("boot_tls_listen %s: %w", s.TLS.Listen, err)
	}
	s.TLSAddr, _ = ln.Addr().(*net.TCPAddr)
	server := &http.Server{Handler: s.Handler(), ReadHeaderTimeout: handshakeTimeout, IdleTimeout: time.Minute, ErrorLog: log.New(&handshakeLog{log: c.log}, "", 0)}
	c.serveHTTP("boot files by TLS", server, tls.NewListener(ln, bootserver.ServerTLS(c.cfg.BootTLS())))
	return nil
}

// handshakeTimeout is generous, because a BMC's processor is slow.
const handshakeTimeout = 30 * time.Second

// bootExpiries lists the certificate of boot_tls_cert, if there is one.
func (c *core) bootExpiries() []certs.Expiry {
	own := certs.Expiries(nil, c.cfg.Boot.TLS.Own)
	for i := range own {
		own[i].Setting = "boot_tls_cert"
	}
	return own
}

// handshakeLog takes the lines of the TLS listener. A BMC or iPXE that refuses the certificate rarely says why, so a failed handshake
// is a warning, once a minute.
type handshakeLog struct {
	log    *slog.Logger
	warned atomic.Int64 // Unix minute of the last warning
}

func (l *handshakeLog) Write(p []byte) (int, error) {
	line := strings.TrimSpace(string(p))
	probe := strings.HasSuffix(line, ": EOF") || strings.HasSuffix(line, "connection reset by peer") // as of a balancer's health check
	switch minute := time.Now().Unix() / 60; {
	case !strings.Contains(line, "TLS handshake error"):
		l.log.Error("boot files by TLS", "error", line)
	case !probe && l.warned.Swap(minute) != minute:
		l.log.Warn("a client has failed to speak TLS with the boot server: give it the CA, or remove it from boot_tls_clients", "detail", line, "see", `docs/guides/BOOT.md, "TLS"`)
	default:
		l.log.Debug("boot files by TLS", "detail", line)
	}
	return len(p), nil
}
