// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package unixsocket opens the Unix socket at which a proxy on the same host reaches the API.
package unixsocket

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"strconv"
	"strings"
	"syscall"
	"time"
)

// Config holds the settings of the socket.
type Config struct {
	Path string `setting:"api.unix_socket"`      // "" = none
	Mode string `setting:"api.unix_socket_mode"` // octal; "" or 0 = by the umask
}

// Validate reports a mode that cannot be read.
func (c Config) Validate() error {
	_, err := c.mode()
	return err
}

func (c Config) mode() (fs.FileMode, error) {
	if c.Path == "" || c.Mode == "" {
		return 0, nil
	}

	bits, err := strconv.ParseUint(strings.TrimPrefix(c.Mode, "0o"), 8, 9)
	if err != nil {
		return 0, fmt.Errorf("api.unix_socket_mode is %q: wanted octal permissions, like 0660", c.Mode)
	}
	return fs.FileMode(bits), nil
}

// Listen opens the socket. Closing the listener removes it.
func (c Config) Listen() (net.Listener, error) {
	mode, err := c.mode()
	if err != nil {
		return nil, err
	}
	removeStale(c.Path)

	var options net.ListenConfig
	if mode != 0 {
		options.Control = startPrivate
	}
	ln, err := options.Listen(context.Background(), "unix", c.Path)
	if err != nil {
		return nil, fmt.Errorf("api.unix_socket: %w; wanted an unused name in a folder that this user may write", err)
	}

	if mode != 0 {
		if err := os.Chmod(c.Path, mode); err != nil {
			return nil, errors.Join(fmt.Errorf("api.unix_socket_mode: %w", err), ln.Close())
		}
	}
	return ln, nil
}

// startPrivate keeps other users out until the socket has its mode.
func startPrivate(_, _ string, raw syscall.RawConn) error {
	return raw.Control(func(fd uintptr) {
		_ = syscall.Fchmod(int(fd), 0o600) // only Linux can do this, and elsewhere the umask applies
	})
}

// removeStale removes the socket of a process that was killed. Any other file stays, and so does a socket that is in use.
func removeStale(path string) {
	info, err := os.Lstat(path)
	if err != nil || info.Mode().Type() != fs.ModeSocket {
		return
	}

	conn, err := net.DialTimeout("unix", path, time.Second)
	if err == nil {
		_ = conn.Close()
	}
	if errors.Is(err, syscall.ECONNREFUSED) {
		_ = os.Remove(path) // if it stays, listening fails and names it
	}
}
