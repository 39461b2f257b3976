// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"bufio"
	"cmp"
	"context"
	"io"
	"net"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/gobwas/ws"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/bmc"
	"ferrite/bmc/fake"
	"ferrite/httpapi"
	"ferrite/node"
)

// graphical has the node n with an enabled graphical console.
type graphical struct{ *world }

func newGraphical(t *testing.T, settings httpapi.VNC) graphical {
	a := newAccounts(t)
	g := graphical{newWorld(t, func(c *httpapi.Config) {
		c.HtpasswdFile, c.RolesFile, c.ConsoleAccess, c.VNC = a.users, a.roles, []string{"operator:read"}, settings
		c.Screen = func(*node.Node) bmc.Screen { return fake.Graphical(fake.Config{}).Screen }
	})}
	g.want(201, "POST", "/v1/nodes", `{"name":"n","driver":"fake-hardware","console_interface":"fake-graphical"}`, basic("ann", "secret"))
	g.enable("true")
	return g
}

func (g graphical) enable(on string) {
	g.want(202, "PUT", "/v1/nodes/n/states/console", `{"enabled":`+on+`}`, basic("ann", "secret"))
}

func (g graphical) socketPath(user string) string {
	info := g.want(200, "GET", "/v1/nodes/n/states/console", "", basic(user, "secret")).get("console_info").(map[string]any)
	require.Equal(g.t, "vnc", info["type"])
	path, err := url.QueryUnescape(strings.TrimPrefix(info["url"].(string), "http://h:6385/ui/vnc?path="))
	require.NoError(g.t, err)
	return "/" + path
}

func TestVNCTokenCarriesTheRightUntilItEnds(t *testing.T) {
	t.Parallel()
	g := newGraphical(t, httpapi.VNC{TokenTimeout: time.Hour})
	path := g.socketPath("ann")
	assert.JSONEq(t, `{"name":"n","may_write":true}`, g.want(200, "GET", path, "").text)
	assert.JSONEq(t, `{"name":"n","may_write":false}`, g.want(200, "GET", g.socketPath("jörg.b"), "").text)
	g.want(403, "GET", path+"x", "")
	for _, on := range []string{"false", "true"} {
		g.enable(on)
		g.want(403, "GET", path, "")
	}
	path = g.socketPath("ann")
	g.want(200, "GET", path, "")
	g.want(200, "PATCH", "/v1/nodes/n", setField("lessee", `"next"`), basic("ann", "secret"))
	g.want(403, "GET", path, "")

	g = newGraphical(t, httpapi.VNC{TokenTimeout: -time.Hour})
	g.want(403, "GET", g.socketPath("ann"), "")
	g = newGraphical(t, httpapi.VNC{TokenTimeout: time.Hour, ReadOnly: true})
	assert.Contains(t, g.want(200, "GET", g.socketPath("ann"), "").text, `"may_write":false`)
}

func TestVNCSocketIgnoresFrameBoundariesAndEndsWithItsToken(t *testing.T) {
	t.Parallel()
	g := newGraphical(t, httpapi.VNC{TokenTimeout: time.Hour})
	dialer := ws.Dialer{Protocols: []string{"binary"}, NetDial: func(context.Context, string, string) (net.Conn, error) { return g.ln.Dial() }}
	conn, buffered, handshake, err := dialer.Dial(t.Context(), "ws://h:6385"+g.socketPath("ann"))
	require.NoError(t, err)
	defer conn.Close()
	require.NoError(t, conn.SetDeadline(time.Now().Add(time.Minute)))
	assert.Equal(t, "binary", handshake.Protocol)
	in := cmp.Or(buffered, bufio.NewReader(conn))
	next := func() string {
		for {
			frame, err := ws.ReadFrame(in) //nolint:staticcheck // the peer is the server under test
			require.NoError(t, err)
			if frame.Header.OpCode != ws.OpPing {
				return string(frame.Payload)
			}
		}
	}
	assert.Equal(t, "RFB 003.008\n", next())
	for _, frame := range []ws.Frame{ws.NewBinaryFrame([]byte("RFB 0")), ws.NewPingFrame([]byte("ping")), ws.NewBinaryFrame(nil), ws.NewBinaryFrame([]byte("03.008\n\x01"))} {
		_, err := conn.Write(ws.MustCompileFrame(ws.MaskFrame(frame)))
		require.NoError(t, err)
	}
	assert.Equal(t, []string{"ping", "\x01\x01", "\x00\x00\x00\x00"}, []string{next(), next(), next()})
	g.enable("false")
	_, err = io.Copy(io.Discard, in)
	require.NoError(t, err)
	g.awaitWatchers(0)
}
