// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sdnotify

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"net"
	"path/filepath"
	"testing"
	"time"
)

// TestWatchdogIsFedOnlyWhileAlive: a conductor that does not work is not fed.
func TestWatchdogIsFedOnlyWhileAlive(t *testing.T) {
	path := filepath.Join(t.TempDir(), "n")
	l, err := net.ListenUnixgram("unixgram", &net.UnixAddr{Name: path, Net: "unixgram"})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = l.Close() }()
	t.Setenv("NOTIFY_SOCKET", path)
	var log bytes.Buffer
	asked := 0
	ctx, cancel := context.WithCancel(t.Context())
	FeedWatchdog(ctx, slog.New(slog.NewTextHandler(&log, nil)), time.Millisecond, func(context.Context) error {
		if asked++; asked > 3 {
			if asked == 6 {
				cancel()
			}
			return errors.New("the log takes no write")
		}
		return nil
	})
	end, err := net.DialUnix("unixgram", nil, &net.UnixAddr{Name: path, Net: "unixgram"})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = end.Close() }()
	if _, err := end.Write([]byte("the end")); err != nil { // after all watchdog pings
		t.Fatal(err)
	}
	fed := 0
	_ = l.SetReadDeadline(time.Now().Add(time.Minute))
	for b := make([]byte, 64); ; fed++ {
		n, err := l.Read(b)
		if err != nil {
			t.Fatal(err)
		}
		if string(b[:n]) == "the end" {
			break
		}
	}
	if fed != 3 || !bytes.Contains(log.Bytes(), []byte("takes no write")) {
		t.Errorf("fed %d times of 3 alive; log %s", fed, &log)
	}
}
