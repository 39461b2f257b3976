// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bootserver

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/deploy/image"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/persistence"
)

const (
	uuid = "11111111-2222-4333-8444-555555555555"
	mac  = "00:11:22:33:44:55"
)

// fatImage has the marks of a FAT image, which a CD takes as its boot loader without reading it.
var fatImage = fmt.Sprintf("%-510s\x55\xaa rest", "FAT")

// replica is the part of a store that the server reads. It has one node, and at most one port.
type replica struct {
	persistence.Store
	port     *inventory.Port
	noLeader error

	mu sync.Mutex
	n  *node.Node
}

func (r *replica) set(n *node.Node) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.n = n
}

func (r *replica) Node(id string) (*node.Node, bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.n, r.n != nil && id == uuid
}

func (r *replica) ReadIndex(context.Context) (node.Rev, error)  { return 0, r.noLeader }
func (r *replica) Nodes(_ *node.Node, fn func(*node.Node) bool) { fn(r.n) }

func (r *replica) Holder(key string) (persistence.Key, bool) {
	if r.port == nil || key != "mac/"+r.port.Address {
		return persistence.Key{}, false
	}
	return persistence.Key{ID: "port"}, true
}

func (r *replica) Get(k persistence.Key) (persistence.Record, bool) {
	if k.ID != "port" {
		return persistence.Record{}, false
	}
	return persistence.Record{Value: r.port}, true
}

func (r *replica) Owned(persistence.Kind, string) []persistence.Record {
	if r.port == nil {
		return nil
	}
	return []persistence.Record{{Value: r.port}}
}

// rig is a server whose files hold their own names.
type rig struct {
	*Server
	t     *testing.T
	store *replica
	dir   string
}

func newRig(t *testing.T, n *node.Node) *rig {
	r := &rig{t: t, dir: t.TempDir(), store: &replica{n: n, port: &inventory.Port{Address: mac, NodeUUID: uuid}}}
	cache, err := image.Open(image.Config{Dir: t.TempDir(), MaxBytes: 1 << 30, Folders: []string{r.dir}, Formats: []string{"raw"}})
	require.NoError(t, err)
	t.Cleanup(cache.Close)
	files := map[string][2]string{"": {r.file("default kernel"), r.file("default ramdisk")}, uuid: {r.file("kernel"), r.file("ramdisk")}}
	r.Server = &Server{
		Config: Config{Listen: "127.0.0.1:6386", API: "http://api", Folders: []string{r.dir}, Bootloader: r.write("esp.img", fatImage)},
		Addr:   &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1), Port: 6386}, Cache: cache, Logger: slog.New(slog.DiscardHandler),
		Store:     func() (persistence.Store, error) { return r.store, nil },
		Keys:      keys("cluster key"),
		BootFiles: func(n *node.Node) (string, string) { return files[n.UUID][0], files[n.UUID][1] },
		ReadyISO:  func(*node.Node) string { return "" },
		DiskImage: func(*node.Node) (image.Source, bool) { return image.Source{}, false },
	}
	return r
}

// fixedKeys are keys in use, and "cluster key" as a dropped one if a time is set.
type fixedKeys struct {
	names   []string
	dropped time.Time
}

func keys(names ...string) fixedKeys { return fixedKeys{names: names} }

func (k fixedKeys) InUse() (all [][]byte) {
	for _, name := range k.names {
		all = append(all, []byte(name))
	}
	return all
}

func (k fixedKeys) UsedSince(since time.Time) [][]byte {
	if !k.dropped.IsZero() && k.dropped.After(since) {
		return append(k.InUse(), []byte("cluster key"))
	}
	return k.InUse()
}

// file returns the URL of a new file in boot_folders.
func (r *rig) file(content string) string {
	return r.write(strings.ReplaceAll(content, " ", "-"), content)
}

func (r *rig) write(name, content string) string {
	path := filepath.Join(r.dir, name)
	require.NoError(r.t, os.WriteFile(path, []byte(content), 0o600))
	return "file://" + path
}

// get hands a request to the handler, without a socket.
func (r *rig) get(url string) *httptest.ResponseRecorder {
	w := httptest.NewRecorder()
	r.Handler().ServeHTTP(w, httptest.NewRequest(http.MethodGet, url, nil))
	return w
}

func (r *rig) signed(url string, err error) string {
	require.NoError(r.t, err)
	return url
}

// script returns the boot script of a card, and the URLs of kernel and ramdisk in it.
func (r *rig) script(card string) (text string, urls []string) {
	text = r.get("/boot/mac/" + card).Body.String()
	for word := range strings.FieldsSeq(text) {
		if strings.HasSuffix(word, "/kernel") || strings.HasSuffix(word, "/ramdisk") {
			urls = append(urls, word)
		}
	}
	return text, urls
}

// waiting returns a node that waits for its agent, which has a token if it boots from a CD.
func waiting(state node.State, token string) *node.Node {
	n := &node.Node{UUID: uuid, ProvisionState: state, Paused: &node.Intent{ID: "operation", Agent: true, Waits: node.WaitAgent, Media: token != ""}}
	if token != "" {
		n.DriverInternalInfo = map[string]any{"agent_secret_token": token}
	}
	return n
}

func inUse() *node.Node { return &node.Node{UUID: uuid, ProvisionState: node.Active} }

func ramdiskInstance(instance string) *node.Node {
	n := inUse()
	n.InstanceUUID, n.DriverInternalInfo = instance, map[string]any{"ramdisk_instance": true, "agent_secret_token": "old-token"}
	return n
}
