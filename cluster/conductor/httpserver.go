// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"context"
	"errors"
	"net"
	"net/http"
	"time"
)

// downloadGrace is how long a stopping conductor lets downloads finish.
const downloadGrace = time.Second

// serveHTTP runs a server beside the API until the conductor ends. Such servers change nothing, so connections that are still open after
// a short grace are cut, and that is no error: a slow or silent client must not hold up a restart.
func (c *core) serveHTTP(name string, s *http.Server, ln net.Listener) {
	go func() {
		if err := s.Serve(ln); err != nil && !errors.Is(err, http.ErrServerClosed) {
			c.log.Error("a server has stopped", "server", name, "error", err)
		}
	}()
	c.began(name, func(ctx context.Context) error {
		ctx, cancel := context.WithTimeout(ctx, downloadGrace)
		defer cancel()
		if s.Shutdown(ctx) != nil {
			return s.Close()
		}
		return nil
	})
}
