// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"cmp"
	"context"
	"errors"
	"net"
)

// Ping returns nil if the BMC accepts a connection. Nothing is sent on it.
func (c *Client) Ping(ctx context.Context) error {
	addresses, err := c.resolve(ctx)
	for _, a := range addresses {
		var raw net.Conn
		raw, err = c.dialTCP(ctx, a, c.place, 0)
		if err == nil {
			return raw.Close()
		}
	}
	return cmp.Or(err, errors.New("the BMC's host name has no address"))
}
