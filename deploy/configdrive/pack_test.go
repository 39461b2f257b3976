// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package configdrive

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"encoding/json"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"ferrite/internal/testkit/slow"
)

var someNode = Node{UUID: "11111111-2222-4333-8444-555555555555", Name: "r01n01"}

// unpacked is the image in a packed drive.
func unpacked(t interface{ Fatal(...any) }, text string) []byte {
	z, err := gzip.NewReader(base64.NewDecoder(base64.StdEncoding, strings.NewReader(text)))
	if err != nil {
		t.Fatal(err)
	}
	iso, err := io.ReadAll(z)
	if err != nil {
		t.Fatal(err)
	}
	return iso
}

// isoinfo is a reader that is not ours.
func isoinfo(t *testing.T, file string, args ...string) string {
	t.Helper()
	slow.Test(t, "it needs isoinfo")
	path, err := exec.LookPath("isoinfo")
	if err != nil {
		t.Fatalf("%v; install it: apt-get install genisoimage", err)
	}
	out, err := exec.CommandContext(t.Context(), path, append([]string{"-i", file}, args...)...).Output()
	if err != nil {
		t.Fatalf("isoinfo %q: %v", args, err)
	}
	return string(out)
}

// TestObjectBecomesAnImage that others read by its long names, both ways, with what the client gave.
func TestObjectBecomesAnImage(t *testing.T) {
	t.Setenv("TMPDIR", t.TempDir())
	script := "#!/bin/sh\necho <é> && true\n" + strings.Repeat("x", 5000)
	text, err := Pack(map[string]any{
		"meta_data": map[string]any{"hostname": "web1", "name": "mine"}, "user_data": script,
		"network_data": map[string]any{"links": []any{}}, "vendor_data": map[string]any{"a": 1.0},
	}, someNode)
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), "iso")
	if err := os.WriteFile(file, unpacked(t, text), 0o600); err != nil {
		t.Fatal(err)
	}
	if about := isoinfo(t, file, "-d"); !strings.Contains(about, "Volume id: config-2\n") || !strings.Contains(about, "Joliet with UCS level 3 found") || !strings.Contains(about, "Rock Ridge") {
		t.Errorf("the image is\n%s", about)
	}
	for _, names := range []string{"-R", "-J"} {
		for _, version := range versions {
			at := "/openstack/" + version + "/"
			if got := isoinfo(t, file, names, "-x", at+"user_data"); got != script {
				t.Errorf("%s %suser_data has %d bytes, wanted %d", names, at, len(got), len(script))
			}
			var meta map[string]any
			if err := json.Unmarshal([]byte(isoinfo(t, file, names, "-x", at+"meta_data.json")), &meta); err != nil || meta["uuid"] != someNode.UUID || meta["name"] != "mine" || meta["hostname"] != "web1" {
				t.Errorf("%s %smeta_data.json: %v, %v", names, at, meta, err)
			}
			for name, want := range map[string]string{"network_data.json": `{"links":[]}`, "vendor_data2.json": `{"a":1}`} {
				if got := isoinfo(t, file, names, "-x", at+name); got != want {
					t.Errorf("%s %s%s: %s, wanted %s", names, at, name, got, want)
				}
			}
		}
	}
	if left, err := os.ReadDir(os.TempDir()); err != nil || len(left) > 0 {
		t.Errorf("%v is left behind, %v", left, err)
	}
}

// TestGivenDrivesStay as they are, if an agent can unpack them.
func TestGivenDrivesStay(t *testing.T) {
	good, err := pack([]byte("an image"))
	if err != nil {
		t.Fatal(err)
	}
	big, err := pack(make([]byte, Largest+1))
	if err != nil {
		t.Fatal(err)
	}
	empty, err := pack(nil)
	if err != nil {
		t.Fatal(err)
	}
	lines := good[:20] + "\n" + good[20:] // as base64 writes them
	for _, c := range []struct {
		given any
		want  string // "" = it stays
	}{
		{good, ""},
		{lines, ""},
		{"http://192.0.2.1/drive", ""},
		{"https:///drive", "no host"},
		{"secret", "wanted gzipped and base64-encoded text"},
		{base64.StdEncoding.EncodeToString([]byte("secret")), "wanted gzipped and base64-encoded text"},
		{good[:len(good)-8], "cut short or damaged"},
		{big, "more than 64 MiB"},
		{empty, "nothing in it"},
		{7.0, "wanted an object"},
		{map[string]any{"user": "secret"}, `no "user": wanted meta_data`},
		{map[string]any{"meta_data": "secret"}, "meta_data: wanted an object"},
		{map[string]any{"network_data": []any{"secret"}}, "network_data: wanted an object"},
		{map[string]any{"vendor_data": "secret"}, "vendor_data: wanted an object"},
		{map[string]any{"user_data": 7.0}, "user_data: wanted an object or a text"},
		{map[string]any{"user_data": strings.Repeat("x", Largest)}, "more than 64 MiB"},
	} {
		got, err := Pack(c.given, someNode)
		switch {
		case c.want == "" && (err != nil || got != c.given):
			t.Errorf("%.40v became %.40s, %v", c.given, got, err)
		case c.want != "" && (err == nil || !strings.Contains(err.Error(), c.want) || strings.Contains(err.Error(), "secret")):
			t.Errorf("%.40v: %v, wanted %q", c.given, err, c.want)
		}
	}
	for _, none := range []any{nil, ""} {
		if got, err := Pack(none, someNode); got != "" || err != nil {
			t.Errorf("%v became %q, %v", none, got, err)
		}
	}
}

// TestAnyObject: whatever a client gives is refused, or found again in the image.
func TestAnyObject(t *testing.T) {
	t.Setenv("TMPDIR", t.TempDir())
	rapid.Check(t, func(t *rapid.T) {
		value := rapid.OneOf(rapid.Just[any](nil), rapid.Map(rapid.String(), func(s string) any { return s }), rapid.Map(rapid.MapOf(rapid.String(), rapid.String()), func(m map[string]string) any {
			out := map[string]any{}
			for k, v := range m {
				out[k] = v
			}
			return out
		}))
		drive := map[string]any{}
		for _, key := range rapid.SliceOfDistinct(rapid.SampledFrom([]string{"meta_data", "user_data", "network_data", "vendor_data"}), rapid.ID[string]).Draw(t, "keys") {
			drive[key] = value.Draw(t, key)
		}
		text, err := Pack(drive, someNode)
		if err != nil {
			if !strings.Contains(err.Error(), "wanted") {
				t.Fatalf("%v: %v", drive, err)
			}
			return
		}
		iso := unpacked(t, text)
		if user, ok := drive["user_data"].(string); len(iso)%sector != 0 || !bytes.Contains(iso, []byte("config-2")) || ok && !bytes.Contains(iso, []byte(user)) {
			t.Fatalf("%v became %d bytes without its user data", drive, len(iso))
		}
	})
}

func BenchmarkPack(b *testing.B) {
	for b.Loop() {
		if _, err := Pack(map[string]any{"user_data": "#!/bin/sh\n"}, someNode); err != nil {
			b.Fatal(err)
		}
	}
}
