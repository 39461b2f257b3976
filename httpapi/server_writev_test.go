// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"bufio"
	"fmt"
	"net"
	"net/http"
	"strconv"
	"strings"
	"testing"
	"time"

	"ferrite/httpapi"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestListFromCacheEqualsEncodedList(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	uncached := newWorld(t, func(c *httpapi.Config) { c.Store, c.Placement = w.store, nil })
	var ids []string
	for range 45 {
		ids = append(ids, w.create(`{"driver":"fake-hardware"}`))
	}
	same := func() {
		for _, path := range []string{"/v1/nodes/detail", "/v1/nodes?detail=true&limit=40", "/v1/nodes/detail", "/v1/nodes"} {
			require.Equal(t, uncached.want(200, "GET", path, "").text, w.want(200, "GET", path, "").text, path)
		}
	}
	same()
	w.want(200, "PATCH", "/v1/nodes/"+ids[7], setExtra(1))
	same()
	w.want(204, "DELETE", "/v1/nodes/"+ids[0], "")
	same()
	known := "If-None-Match: " + w.tag("/v1/nodes/detail")
	assert.Empty(t, w.want(304, "GET", "/v1/nodes/detail", "", known).text)
	assert.Equal(t, w.want(200, "GET", "/v1/nodes/detail", "").text, w.want(200, "GET", "/v1/nodes/detail", "", "Prefer: wait=1").text)
}

// Most of these watchers get their message by sendfile, which takes only a part of it before they read.
func TestManyWatchersShareALongMessage(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	go func() { _ = w.api.Serve(smallSendBuffers{ln}) }()
	id := w.create(`{"driver":"fake-hardware"}`)
	url := fmt.Sprintf("http://%s/v1/x/watch?fields=extra&from=%d", ln.Addr(), w.store.Applied())
	var text strings.Builder
	for i := range 50_000 {
		text.WriteString(strconv.Itoa(i))
	}
	n, _ := w.store.Node(id)
	n = n.Clone()
	n.Extra = map[string]any{"k": text.String()}
	w.rewrite(n)
	var streams []*bufio.Reader
	for range 24 {
		r, err := (&http.Client{Timeout: 2 * time.Minute}).Get(url)
		require.NoError(t, err)
		defer r.Body.Close()
		streams = append(streams, bufio.NewReader(r.Body))
	}
	for _, in := range streams {
		var line string
		for !strings.Contains(line, id) {
			line, err = in.ReadString('\n')
			require.NoError(t, err)
		}
		_, fields, _ := strings.Cut(line, `"fields":`)
		require.Equal(t, `{"extra":{"k":"`+text.String()+"\"}}}]}\n", fields)
	}
}

type smallSendBuffers struct{ net.Listener }

func (l smallSendBuffers) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return c, c.(*net.TCPConn).SetWriteBuffer(32 << 10)
}
