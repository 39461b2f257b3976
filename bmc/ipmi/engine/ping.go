// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"errors"
	"net"
	"os"
	"time"

	"ferrite/bmc/ipmi/rmcp"
)

const (
	pingTries = 3
	pingWait  = 700 * time.Millisecond
)

// Ping returns nil if a BMC answers a probe in any way. It uses a socket of its own, so it needs no record, waits
// behind no reading, and disturbs no session.
func (e *Engine) Ping(ctx context.Context, k BMC) error {
	login := k.Login.Value()
	if login.Quirks&rmcp.QuirkNoProbe != 0 {
		return errors.ErrUnsupported
	}
	sock, err := e.ownSocket()
	if err != nil {
		return err
	}
	defer func() { _ = sock.Close() }()

	b := make([]byte, rmcp.MaxPacket)
	for try := byte(1); try <= pingTries && ctx.Err() == nil; try++ {
		if err := sock.SetReadDeadline(time.Now().Add(pingWait)); err != nil {
			return err
		}
		size := putCapabilitiesRequest(b, try, login.Priv)
		if _, err := sock.WriteToUDPAddrPort(b[:size], k.Addr); err != nil {
			return err
		}

		_, from, err := sock.ReadFromUDPAddrPort(b)
		if err == nil && from.Addr().Unmap() == k.Addr.Addr() {
			return nil
		}
		if err != nil && !errors.Is(err, os.ErrDeadlineExceeded) {
			return err
		}
	}
	return errNoAnswer
}

func (e *Engine) ownSocket() (Socket, error) {
	if e.cfg.Listen != nil {
		return e.cfg.Listen(), nil
	}
	return net.ListenUDP("udp", nil)
}
