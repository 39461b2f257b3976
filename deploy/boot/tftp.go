// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package boot

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"net"
	"os"
	"strings"
	"time"

	"github.com/pin/tftp/v3"
)

const (
	maxTransfers  = 1024
	tftpBlockSize = 1428 // fits into a tunnelled Ethernet frame
)

// ServeTFTP sends a fixed set of files, read-only, until ctx ends. files maps the names that machines ask for to local paths.
func ServeTFTP(ctx context.Context, conn net.PacketConn, files map[string]string, log *slog.Logger) error {
	transfers := make(chan struct{}, maxTransfers)
	s := tftp.NewServer(func(name string, to io.ReaderFrom) error {
		path := files[strings.TrimSuffix(strings.TrimPrefix(name, "/"), "\xff")] // some Intel firmware appends DHCP's end mark
		if path == "" {
			return errors.New("no such file: this server has only iPXE")
		}
		select {
		case transfers <- struct{}{}:
			defer func() { <-transfers }()
		default:
			return errors.New("too many transfers: try again")
		}
		f, err := os.Open(path)
		if err != nil {
			log.Error("TFTP cannot read iPXE", "error", err)
			return errors.New("the file cannot be read")
		}
		defer f.Close()
		defer context.AfterFunc(ctx, func() { f.Close() })()
		if _, err := to.ReadFrom(f); err != nil {
			return err // not logged: firmware aborts its first transfer once it knows the size
		}
		if t, ok := to.(tftp.OutgoingTransfer); ok {
			log.Info("a machine has fetched iPXE by TFTP", "file", path, "from", t.RemoteAddr().IP.String())
		}
		return nil
	}, nil)
	s.SetBlockSize(tftpBlockSize)
	s.SetTimeout(2 * time.Second)
	defer context.AfterFunc(ctx, func() {
		s.Shutdown()
		_ = conn.Close() // Shutdown misses a socket that Serve has not noted yet
	})()
	return s.Serve(conn)
}
