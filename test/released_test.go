// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/internal/sim/simtest"
	"ferrite/internal/testkit/testwait"
)

// releasedData lays the data of a release out: a folder, a backup of it, and the folders of three members.
func releasedData(t *testing.T, release string) string {
	t.Helper()
	dir := t.TempDir()
	f, err := os.Open("testdata/released/" + release + "-data.tar.gz")
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	z, err := gzip.NewReader(f)
	if err != nil {
		t.Fatal(err)
	}
	for r := tar.NewReader(z); ; {
		h, err := r.Next()
		if errors.Is(err, io.EOF) {
			return dir
		}
		if err != nil {
			t.Fatal(err)
		}
		name := filepath.Join(dir, filepath.Clean("/"+h.Name))
		if h.Typeflag == tar.TypeDir {
			err = os.MkdirAll(name, 0o700)
		} else {
			err = sparse(name, r, h.Size)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
}

// sparse writes a file without its blocks of zeros: logs are made 64 MB long at once.
func sparse(name string, r io.Reader, size int64) error {
	f, err := os.OpenFile(name, os.O_CREATE|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	defer f.Close()
	block, zeros := make([]byte, 1<<16), make([]byte, 1<<16)
	for at := int64(0); at < size; {
		n, err := io.ReadFull(r, block[:min(int64(len(block)), size-at)])
		if err != nil {
			return err
		}
		if !bytes.Equal(block[:n], zeros[:n]) {
			if _, err := f.WriteAt(block[:n], at); err != nil {
				return err
			}
		}
		at += int64(n)
	}
	return f.Truncate(size)
}

// underWay are nodes whose operations resume or time out when the folder is opened, so their answers change.
var underWay = []string{
	"5eed0000-0000-4000-8000-000000000003", "5eed0000-0000-4000-8000-000000000024", "5eed0000-0000-4000-8000-00000000003d",
	"5eed0000-0000-4000-8000-0000000001fd",
}

// whole is everything that the API returns for nodes and their resources, without links.
func whole(t *testing.T, get func(path string) map[string]any) map[string]any {
	t.Helper()
	out := map[string]any{}
	for _, path := range []string{"/v1/nodes/detail", "/v1/ports/detail", "/v1/chassis/detail"} {
		out[path] = unlinked(get(path))
	}
	nodes, _ := get("/v1/nodes/detail")["nodes"].([]any)
	for _, n := range nodes {
		id := n.(map[string]any)["uuid"].(string)
		if slices.Contains(underWay, id) {
			continue
		}
		for _, sub := range []string{"history", "traits"} {
			path := "/v1/nodes/" + id + "/" + sub
			out[path] = unlinked(get(path))
		}
	}
	return out
}

func unlinked(v any) any {
	switch x := v.(type) {
	case map[string]any:
		for key, value := range x {
			if s, _ := json.Marshal(value); key == "links" || bytes.Contains(s, []byte(`"rel":"bookmark"`)) && key != "nodes" && key != "ports" && key != "chassis" {
				delete(x, key)
				continue
			}
			x[key] = unlinked(value)
		}
	case []any:
		out := x[:0]
		for _, value := range x {
			if m, ok := value.(map[string]any); ok && (slices.Contains(underWay, fmt.Sprint(m["uuid"])) || m["rel"] != nil) {
				continue
			}
			out = append(out, unlinked(value))
		}
		return out
	}
	return v
}

// lost lists the fields that are missing or changed. New fields are allowed.
func lost(at string, was, is any) (out []string) {
	switch x := was.(type) {
	case map[string]any:
		now, ok := is.(map[string]any)
		if !ok {
			break
		}
		for key, value := range x {
			out = append(out, lost(at+" "+key, value, now[key])...)
		}
		return out
	case []any:
		now, ok := is.([]any)
		if !ok || len(now) != len(x) {
			break
		}
		for i := range x {
			out = append(out, lost(fmt.Sprintf("%s %d", at, i), x[i], now[i])...)
		}
		return out
	}
	if !reflect.DeepEqual(was, is) {
		return []string{fmt.Sprintf("%s: was %.200v, is %.200v", at, was, is)}
	}
	return nil
}

// same compares with the released version's responses for the same data. RELEASED_BIN=its binary regenerates them. Work that starts when
// the data is opened, like restoring a console, finishes first. corrected are the differences that must be found.
func same(t *testing.T, file string, look func() map[string]any, corrected ...string) {
	t.Helper()
	file = "testdata/released/" + file
	if os.Getenv("RELEASED_BIN") != "" {
		corrected = nil
		time.Sleep(5 * time.Second)
		b, err := json.MarshalIndent(look(), "", " ")
		if err == nil {
			err = os.WriteFile(file, append(b, '\n'), 0o600)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	b, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	var was map[string]any
	if err := json.Unmarshal(b, &was); err != nil {
		t.Fatal(err)
	}
	if len(was) < 4 {
		t.Fatalf("%s holds next to nothing", file)
	}
	var all []string
	if !testwait.Poll(patience/2, func() bool { all = lost("", was, look()); return slices.Equal(all, corrected) }) {
		t.Errorf("%d things are lost or changed, wanted %q:\n%s", len(all), corrected, strings.Join(all[:min(len(all), 20)], "\n"))
	}
}

func (s *site) whole() map[string]any {
	return whole(s.t, func(path string) map[string]any { _, doc := s.call("GET", path, nil); return doc })
}

// measures waits for the metrics of the released version, by name and type: dashboards and alarms ask for them.
func (s *site) measures(path string) {
	s.t.Helper()
	list, err := os.ReadFile("testdata/released/metrics.txt")
	if err != nil {
		s.t.Fatal(err)
	}
	var wanted []string
	for line := range strings.Lines(string(list)) {
		if f := strings.Fields(line); f[0] == path {
			wanted = append(wanted, "# TYPE "+f[1]+" "+f[2]+"\n")
		}
	}
	if len(wanted) == 0 {
		s.t.Fatalf("nothing is listed for %s", path)
	}
	if !testwait.Poll(patience, func() bool {
		r, err := http.Get(s.api + path)
		if err != nil {
			s.t.Fatal(err)
		}
		page, err := io.ReadAll(r.Body)
		r.Body.Close()
		if err != nil {
			s.t.Fatal(err)
		}
		wanted = slices.DeleteFunc(wanted, func(line string) bool { return bytes.Contains(page, []byte(line)) })
		return len(wanted) == 0
	}) {
		s.t.Errorf("%s does not have\n%s", path, strings.Join(wanted, ""))
	}
}

// TestReleasedSensorsAreMeasured: a machine that was read, switched, told what to boot from and interrupted has all metrics that the
// released version had for one.
func TestReleasedSensorsAreMeasured(t *testing.T) {
	t.Parallel()
	f := newFarm(t, 1)
	s := newSite(t, "--sync-power-state-interval", "1s", "--ipmi-min-command-interval", "0", "--sensor-data-send-sensor-data", "--sensor-data-interval", "1s",
		"--sensor-data-enable-for-undeployed-nodes", "--sensor-data-enable-for-conductor")
	s.call("POST", "/v1/nodes", map[string]any{"name": "m1", "driver": "ipmi", "driver_info": f.driverInfo(0)})
	s.call("PUT", "/v1/nodes/m1/states/provision", map[string]any{"target": "manage"})
	s.await("m1", provision("manageable"))
	for _, c := range []struct {
		path string
		body map[string]any
		code int
	}{
		{"management/boot_device", map[string]any{"boot_device": "pxe"}, http.StatusNoContent},
		{"states/power", map[string]any{"target": "power on"}, http.StatusAccepted},
		{"management/inject_nmi", map[string]any{}, http.StatusNoContent},
	} {
		if code, doc := s.call("PUT", "/v1/nodes/m1/"+c.path, c.body); code != c.code {
			t.Fatalf("%s: %d %v", c.path, code, doc)
		}
		s.await("m1", map[string]any{"reservation": nil, "target_power_state": nil})
	}
	bmcs := simtest.Redfish(t, simtest.Fleet(t, nil), "") // some sensors have other names there
	s.call("POST", "/v1/nodes", map[string]any{"name": "m2", "driver": "redfish", "driver_info": bmcs.DriverInfo(0)})
	s.call("PUT", "/v1/nodes/m2/states/provision", map[string]any{"target": "manage"})
	s.await("m2", provision("manageable"))
	s.call("PUT", "/v1/nodes/m2/states/power", map[string]any{"target": "power on"})
	s.measures("/metrics/sensors")
}

// openReleased starts a conductor on a folder of a release.
func openReleased(t *testing.T, folder string, more ...string) *site {
	s := &site{t: t, dir: folder, bin: os.Getenv("RELEASED_BIN"), args: append(more, "--sync-power-state-interval", "1h")}
	s.api, s.nats = fmt.Sprintf("http://127.0.0.1:%d", freePort(t, "tcp")), fmt.Sprintf("127.0.0.1:%d", freePort(t, "tcp"))
	s.start()
	return s
}

// TestReleasedDataOpens: a folder and a backup that the released version wrote are opened whole, and operations that were under
// way in the folder end.
func TestReleasedDataOpens(t *testing.T) {
	t.Parallel()
	dir := releasedData(t, "0.1.0")
	t.Run("folder", func(t *testing.T) {
		s := openReleased(t, filepath.Join(dir, "folder"))
		same(t, "folder.json", s.whole)
		s.await(underWay[0], map[string]any{"power_state": "power off", "target_power_state": nil, "reservation": nil})
	})
	t.Run("backup", func(t *testing.T) {
		to, key := filepath.Join(t.TempDir(), "restored"), filepath.Join(dir, "cluster.key")
		if out, err := exec.Command(binary, "restore", filepath.Join(dir, "ferrite.backup"), "--data-dir", to, "--cluster-key-file", key, "--name", "c1",
			"--protect-available=false").CombinedOutput(); err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
		same(t, "backup.json", openReleased(t, to, "--cluster-key-file", key).whole)
	})
}

// TestReleasedFolderSurvivesCompaction opens the folder of 0.2.0, which was left by kill -9, as it is and after "ferrite compact".
func TestReleasedFolderSurvivesCompaction(t *testing.T) {
	t.Parallel()
	for _, compact := range []bool{false, true} {
		t.Run(fmt.Sprint("compact=", compact), func(t *testing.T) {
			folder := filepath.Join(releasedData(t, "0.2.0"), "folder")
			if compact {
				must(t, "MB", "compact", "--data-dir", folder)
			}
			same(t, "0.2.0-folder.json", openReleased(t, folder).whole)
		})
	}
}

// releasedMembers prepares three conductors on the folders that a release has left.
func releasedMembers(t *testing.T, release string) *ensemble {
	t.Helper()
	dir := filepath.Join(releasedData(t, release), "members")
	e := prepared(t, 3, "--sync-power-state-interval", "1h")
	for _, s := range e.all {
		s.dir, s.bin = filepath.Join(dir, s.name()), os.Getenv("RELEASED_BIN")
		require.NoError(t, os.RemoveAll(filepath.Join(s.dir, "last-run"))) // with it, the unpacked folder is a copy
		s.args[slices.Index(s.args, "--cluster-key-file")+1] = filepath.Join(dir, "cluster.key")
	}
	return e
}

// TestReleasedMembersOpen: the folders of three conductors that a released version wrote are one cluster again, with all their data.
func TestReleasedMembersOpen(t *testing.T) {
	t.Parallel()
	for release, answers := range map[string]string{
		"0.1.0": "members.json", "0.2.0": "0.2.0-members.json", "0.3.0": "0.3.0-members.json",
		"0.4.0": "0.4.0-members.json", "0.5.0": "0.5.0-members.json", "0.6.0": "0.6.0-members.json",
		"0.7.0": "0.7.0-members.json",
	} {
		t.Run(release, func(t *testing.T) {
			e := releasedMembers(t, release)
			e.startAll()
			same(t, answers, func() map[string]any {
				return whole(t, func(path string) map[string]any { return e.must(http.StatusOK, "GET", path, nil) })
			})
		})
	}
}

// formatsOf returns whether a cluster uses the new formats, and how many records it has yet to move.
func formatsOf(cluster map[string]any) (switched bool, left float64) {
	formats, _ := cluster["formats"].(map[string]any)
	left, _ = formats["records_to_move"].(float64)
	return formats["new"] == true, left
}

// largeAnswers are the answers that a move to the new formats could alter, for each node that is at rest.
func largeAnswers(get func(path string) map[string]any) map[string]any {
	out := map[string]any{}
	for _, listed := range get("/v1/nodes?fields=uuid,target_provision_state")["nodes"].([]any) {
		n := listed.(map[string]any)
		if id := n["uuid"].(string); n["target_provision_state"] == nil && !slices.Contains(underWay, id) {
			for _, sub := range []string{"?fields=instance_info,updated_at", "/inventory", "/bios?detail=true"} {
				out[id+sub] = unlinked(get("/v1/nodes/" + id + sub))
			}
		}
	}
	return out
}

// TestReleasedFolderIsMovedToTheNewFormats compares the answers after the move and after kill -9 with those that 0.5.0 gives without
// a move. 0.2.0 itself gave the frequency of processors in another type.
func TestReleasedFolderIsMovedToTheNewFormats(t *testing.T) { // L1
	t.Parallel()
	s := openReleased(t, filepath.Join(releasedData(t, "0.2.0"), "folder"), "--keep-old-formats")
	get := func(path string) map[string]any { _, doc := s.call("GET", path, nil); return doc }
	answers := func() map[string]any { return largeAnswers(get) }
	if s.bin != "" {
		same(t, "0.2.0-large.json", answers)
		return // the release has only recorded its answers
	}

	for range 2 {
		testwait.Until(t, "all records to be moved", func() bool {
			switched, left := formatsOf(get("/v1/x/cluster"))
			return switched && left == 0
		})
		same(t, "0.2.0-large.json", answers)
		must(t, "The cluster version is 8, and 9 is held up: c1 has keep_old_formats set", "cluster", "members", "--api", s.api)
		s.p.kill()
		s.start()
	}
	same(t, "0.2.0-folder.json", s.whole)
}
