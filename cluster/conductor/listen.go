// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"context"
	"fmt"
	"net"
)

// listen binds the port of the API, its Unix socket, or both.
func (c *core) listen() error {
	if c.cfg.APIListener != nil {
		c.addListener(c.cfg.APIListener)
	} else if !c.cfg.onlySocket() {
		ln, err := c.cfg.listen(c.cfg.APIListen)
		if err != nil {
			return fmt.Errorf("api_listen %s: %w", c.cfg.APIListen, err)
		}
		c.addListener(ln)
	}

	if c.cfg.APISocket.Path != "" {
		ln, err := c.cfg.APISocket.Listen()
		if err != nil {
			return err
		}
		c.addListener(ln)
	}

	c.apiURL = c.cfg.apiScheme() + c.listeners[0].Addr().String()
	if c.cfg.onlySocket() {
		c.apiURL = "unix:" + c.cfg.APISocket.Path
	}
	return nil
}

func (c *core) addListener(ln net.Listener) {
	c.listeners = append(c.listeners, ln)
	c.began("port of the API", func(context.Context) error {
		_ = ln.Close() // the server has usually closed it already
		return nil
	})
}

// dialAPI connects to this conductor's own API, whatever the address is.
func (c *core) dialAPI(ctx context.Context, _, _ string) (net.Conn, error) {
	own := c.listeners[0].Addr()
	return new(net.Dialer).DialContext(ctx, own.Network(), own.String())
}

func (c Config) onlySocket() bool {
	return c.APISocket.Path != "" && c.APIListen == "" && c.APIListener == nil
}

func (c Config) apiScheme() string {
	if c.APITLS != nil {
		return "https://"
	}
	return "http://"
}
