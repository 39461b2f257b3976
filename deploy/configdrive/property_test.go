// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package configdrive

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"encoding/json"
	"io"
	"maps"
	"math/rand/v2"
	"os"
	"os/exec"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"ferrite/internal/testkit/slow"
)

// unpackAsAgent decodes a drive as the agent does.
func unpackAsAgent(text string) ([]byte, error) {
	packed, err := base64.StdEncoding.DecodeString(text)
	if err != nil {
		return nil, err
	}
	z, err := gzip.NewReader(bytes.NewReader(packed))
	if err != nil {
		return nil, err
	}
	return io.ReadAll(z)
}

// isoinfo reads back any user data and metadata, by Rock Ridge and by Joliet, also when a file ends at a sector's edge.
func TestAnyDriveReadsBack(t *testing.T) {
	slow.Test(t, "it needs isoinfo")
	path := t.TempDir() + "/drive.iso"
	for seed := range 24 {
		size := sector*(1+seed/3) + seed%3 - 1
		user := strings.Repeat(rapid.StringN(1, 50, -1).Example(seed), size)[:size]
		meta := map[string]any{}
		for k, v := range rapid.MapOf(rapid.String(), rapid.String()).Example(seed) {
			meta[k] = v
		}
		text, err := Pack(map[string]any{"user_data": user, "meta_data": meta}, Node{UUID: "n1"})
		if err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
		iso, err := unpackAsAgent(text)
		if err != nil || os.WriteFile(path, iso, 0o600) != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
		read := func(name string) []byte {
			out, err := exec.Command("isoinfo", []string{"-R", "-J"}[seed%2], "-i", path, "-x", "/openstack/latest/"+name).Output()
			if err != nil {
				t.Fatalf("seed %d: isoinfo: %v", seed, err)
			}
			return out
		}
		var got map[string]any
		meta["uuid"] = "n1"
		if err := json.Unmarshal(read("meta_data.json"), &got); err != nil || !maps.Equal(got, meta) || string(read("user_data")) != user {
			t.Errorf("seed %d: %d bytes of user data and metadata %q come back changed: %q, %v", seed, size, meta, got, err)
		}
	}
}

// A damaged drive is refused, unless the damage leaves its content as it was.
func TestDamagedDrivesNeverReachAnAgent(t *testing.T) {
	content := bytes.Repeat([]byte("a config drive "), 100)
	good, _ := pack(content)
	random := rand.New(rand.NewPCG(1, 2))
	for range 2000 {
		at, other := 1+random.IntN(len(good)-1), string(rune(random.IntN(128)))
		damaged := []string{good[:at], good[:at] + other + good[at:], good[:at] + other + good[at+1:], good[:at] + good[at+1:]}[random.IntN(4)]
		if text, err := Pack(damaged, Node{}); err == nil {
			if got, err := unpackAsAgent(text); err != nil || !bytes.Equal(got, content) {
				t.Fatalf("%q was accepted: %v", damaged, err)
			}
		}
	}
}
