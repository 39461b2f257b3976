// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"bytes"
	"crypto/rand"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"ferrite/internal/diskimage"
	"ferrite/internal/testkit/testwait"
)

// imageSite is a yard whose conductors each have their own boot_url, behind a proxy that holds transfers until one conductor is killed.
type imageSite struct {
	*yard
	dir      string // has disk.raw and disk.qcow2
	raw      []byte
	killed   chan struct{}
	held     sync.Map     // node UUID -> path of its first image request
	balanced atomic.Value // UUID of the node whose requests fail over to another conductor
}

func newImageSite(t *testing.T, machines int) *imageSite {
	x := &imageSite{dir: t.TempDir(), raw: make([]byte, 3<<20), killed: make(chan struct{})}
	rand.Read(x.raw[:200_000])
	copy(x.raw, diskimage.Sample(nil))
	if err := os.WriteFile(x.dir+"/disk.raw", x.raw, 0o600); err != nil {
		t.Fatal(err)
	}
	if out, err := exec.Command("qemu-img", "convert", "-cO", "qcow2", x.dir+"/disk.raw", x.dir+"/disk.qcow2").CombinedOutput(); err != nil {
		t.Fatalf("qemu-img: %v: %s", err, out)
	}
	proxy := httptest.NewServer(http.HandlerFunc(x.proxy))
	t.Cleanup(proxy.Close)
	x.yard = newYard(t, binary, func(s *site) []string {
		s.args = append(s.args, "--boot-url", proxy.URL+"/"+s.name(), "--boot-folders", x.dir,
			"--image-download-source", "local", "--image-cache-size-mb", "2", "--automated-clean=false")
		return nil
	}, machines)
	return x
}

func (x *imageSite) proxy(w http.ResponseWriter, r *http.Request) {
	name, rest, _ := strings.Cut(r.URL.Path[1:], "/")
	at := slices.IndexFunc(x.all, func(s *site) bool { return s.name() == name })
	uuid, isImage := strings.CutSuffix(path.Base(rest), ".raw")
	if uuid == x.balanced.Load() && x.all[at] == x.away.Load() {
		at = (at + 1) % len(x.all)
	}
	req, _ := http.NewRequestWithContext(r.Context(), r.Method, x.boots[at]+"/"+rest, nil)
	req.Header = r.Header
	res, err := http.DefaultClient.Do(req)
	if err != nil {
		panic(http.ErrAbortHandler)
	}
	defer res.Body.Close()
	maps.Copy(w.Header(), res.Header)
	w.WriteHeader(res.StatusCode)
	if isImage && x.away.Load() == nil {
		io.CopyN(w, res.Body, 50_000)
		x.held.Store(uuid, "/"+rest)
		x.awaitKill(r)
		panic(http.ErrAbortHandler)
	}
	io.Copy(w, res.Body)
}

func (x *imageSite) awaitKill(r *http.Request) {
	select {
	case <-x.killed:
	case <-r.Context().Done():
	}
}

// sameOwner makes three nodes of one conductor available.
func (x *imageSite) sameOwner() (owner *site, nodes []traveller) {
	of := map[*site][]traveller{}
	for i := 0; len(of[owner]) < 3; i++ {
		doc := x.must(http.StatusCreated, "POST", "/v1/nodes", map[string]any{"driver": "ipmi", "driver_info": x.farm.driverInfo(i)})
		uuid := doc["uuid"].(string)
		testwait.Until(x.t, "an owner", func() bool { owner = (&expedition{yard: x.yard}).placed(uuid); return owner != nil })
		of[owner] = append(of[owner], traveller{machine: i, uuid: uuid})
	}
	for _, n := range of[owner] {
		x.must(http.StatusCreated, "POST", "/v1/ports", map[string]any{"node_uuid": n.uuid, "address": x.farm.get(n.machine)["mac"]})
		for _, move := range [][2]string{{"manage", "manageable"}, {"provide", "available"}} {
			x.must(http.StatusAccepted, "PUT", "/v1/nodes/"+n.uuid+"/states/provision", map[string]any{"target": move[0]})
			x.await(n.uuid, provision(move[1]))
		}
	}
	return owner, of[owner]
}

func (x *imageSite) deploy(want int, n traveller, source, checksum string) string {
	x.t.Helper()
	info := map[string]any{"image_source": source, "image_checksum": checksum}
	x.must(http.StatusOK, "PATCH", "/v1/nodes/"+n.uuid, []map[string]any{{"op": "add", "path": "/instance_info", "value": info}})
	return fmt.Sprint(x.must(want, "PUT", "/v1/nodes/"+n.uuid+"/states/provision", map[string]any{"target": "active"}))
}

func (x *imageSite) fetch(want int, url string) []byte {
	x.t.Helper()
	res, err := http.Get(url)
	if err != nil {
		x.t.Fatal(err)
	}
	defer res.Body.Close()
	body, err := io.ReadAll(res.Body)
	if err != nil || res.StatusCode != want {
		x.t.Fatalf("%s: %d %.200q %v, want %d", url, res.StatusCode, body, err, want)
	}
	return body
}

// refusesBadImages checks the errors, and that no command reaches the BMC.
func (x *imageSite) refusesBadImages(n traveller, qcow2 []byte) {
	files := "file://" + x.dir
	os.WriteFile(x.dir+"/cut.qcow2", qcow2[:len(qcow2)-100_000], 0o600)
	for name, want := range map[string]string{"/missing": "no such file", "/disk.raw": "cache is full"} {
		if got := x.deploy(http.StatusBadRequest, n, files+name, ""); !strings.Contains(got, want) {
			x.t.Errorf("%s: got %s, want %q", name, got, want)
		}
	}
	for checksum, want := range map[string]string{x.sum: "wanted sha256 " + x.sum, "": "damaged"} {
		x.deploy(http.StatusAccepted, n, files+"/cut.qcow2", checksum)
		x.await(n.uuid, map[string]any{"provision_state": "deploy failed"})
		// The history keeps the error; the next power sync clears last_error.
		_, history, _, _ := x.do(x.all[0], "GET", "/v1/nodes/"+n.uuid+"/history?detail=true", nil, map[string]string{"X-OpenStack-Ironic-API-Version": "1.78"})
		if got := fmt.Sprint(history); !strings.Contains(got, want) {
			x.t.Errorf("got %s, want %q", got, want)
		}
	}
	if got := x.farm.commands(n.machine); len(got) > 0 {
		x.t.Errorf("bad images led to the commands %v", got)
	}
}

// The conductor is killed while it sends an image to two machines and downloads another for a third.
func TestClusterDeploysOutliveTheirImageServer(t *testing.T) {
	t.Parallel()
	x := newImageSite(t, 7)
	owner, nodes := x.sameOwner()
	qcow2, _ := os.ReadFile(x.dir + "/disk.qcow2")
	x.refusesBadImages(nodes[0], qcow2)

	small := x.raw[:10_000]
	slow := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Write(small[:5000])
		w.(http.Flusher).Flush()
		x.awaitKill(r)
		w.Write(small[5000:])
	}))
	defer slow.Close()
	defer slow.CloseClientConnections()
	x.balanced.Store(nodes[1].uuid)
	var url any
	for _, n := range nodes[:2] {
		x.deploy(http.StatusAccepted, n, "file://"+x.dir+"/disk.qcow2", "")
	}
	for _, n := range nodes[:2] {
		testwait.Until(t, "a transfer under way", func() (ok bool) { url, ok = x.held.Load(n.uuid); return ok })
	}
	x.deploy(http.StatusAccepted, nodes[2], slow.URL, fmt.Sprintf("%x", sha256.Sum256(small)))
	x.await(nodes[2].uuid, map[string]any{"provision_state": "wait call-back"})
	other := x.boots[(slices.Index(x.all, owner)+2)%3] + url.(string)
	if !bytes.Equal(x.fetch(http.StatusOK, other), x.raw) {
		t.Error("a conductor with an empty cache sent other bytes")
	}
	x.fetch(http.StatusForbidden, strings.Replace(other, nodes[1].uuid, nodes[0].uuid, 1))

	owner.p.kill()
	x.away.Store(owner)
	close(x.killed)
	for i, want := range []struct {
		disk   []byte
		writes int
	}{{x.raw, 2}, {x.raw, 1}, {small, 1}} {
		x.await(nodes[i].uuid, provision("active"))
		var got struct {
			Commands []instruction
			Disk     struct {
				Checksum string
				Checked  bool
			}
		}
		json.Unmarshal(x.fetch(http.StatusOK, fmt.Sprintf("http://%s/bmcs/%d/agent", x.farm.control, nodes[i].machine)), &got)
		if ran, _ := steps(got.Commands); len(ran) != want.writes || !got.Disk.Checked || got.Disk.Checksum != fmt.Sprintf("sha256:%x", sha256.Sum256(want.disk)) {
			t.Errorf("node %d: ran %v and has %+v, want %d writes", i, ran, got.Disk, want.writes)
		}
	}
	x.fetch(http.StatusNotFound, other)
}
