// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"crypto/tls"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/httpapi"
)

// logLines receives each line of a log.
type logLines chan string

func (l logLines) Write(line []byte) (int, error) {
	l <- string(line)
	return len(line), nil
}

func (l logLines) next(t *testing.T, with string) string {
	t.Helper()
	for end := time.After(time.Minute); ; {
		select {
		case line := <-l:
			if strings.Contains(line, with) {
				return line
			}
		case <-end:
			t.Fatalf("the log has no line with %q", with)
		}
	}
}

func (l logLines) listen(c *httpapi.Config) {
	c.Logger = slog.New(slog.NewTextHandler(l, &slog.HandlerOptions{Level: slog.LevelDebug}))
}

// likeOpenSSL sends its alert unencrypted.
type likeOpenSSL struct{ net.Conn }

func (c likeOpenSSL) Write(record []byte) (int, error) {
	const handshake, alert, fatal, unknownCA = 22, 21, 2, 48
	if record[0] == handshake {
		return c.Conn.Write(record)
	}
	_, err := c.Conn.Write([]byte{alert, 3, 3, 0, 2, fatal, unknownCA})
	return len(record), err
}

func TestAClientThatDistrustsTheCertificateIsLogged(t *testing.T) {
	borrowed := httptest.NewTLSServer(http.NotFoundHandler()) // only for its certificate
	defer borrowed.Close()
	for sign, client := range map[string]func(net.Conn) net.Conn{
		"remote error":   func(c net.Conn) net.Conn { return c },
		"bad record MAC": func(c net.Conn) net.Conn { return likeOpenSSL{c} },
	} {
		log := make(logLines, 100)
		w := newWorld(t, log.listen, func(c *httpapi.Config) {
			c.TLS = &tls.Config{Certificates: borrowed.TLS.Certificates, MinVersion: tls.VersionTLS12}
		})
		warnings := 0
		for range 5 {
			conn, err := w.ln.Dial()
			require.NoError(t, err)
			require.Error(t, tls.Client(client(conn), &tls.Config{ServerName: "example.com", MinVersion: tls.VersionTLS12}).HandshakeContext(t.Context()))
			require.NoError(t, conn.Close())
			warnings += strings.Count(log.next(t, sign), "not to trust")
		}
		require.Contains(t, []int{1, 2}, warnings, "one a minute")
	}
}
