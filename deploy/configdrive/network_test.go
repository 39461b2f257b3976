// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package configdrive

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/slow"
)

const emptyNetwork = `{"links": [], "networks": [], "services": []}`

// longNetwork needs more than one sector.
var longNetwork = map[string]any{"links": []any{strings.Repeat("x", sector)}}

func describeLong() (map[string]any, error) { return longNetwork, nil }

func packedWith(t testing.TB, network any) string {
	text, err := Pack(map[string]any{"user_data": "#cloud-config\n", "network_data": network}, someNode)
	require.NoError(t, err)
	return text
}

func TestOnlyEmptyNetworkDataIsReplaced(t *testing.T) {
	empty, given := map[string]any{"links": []any{}, "networks": nil}, map[string]any{"links": []any{"own"}}
	for _, drive := range []map[string]any{{"user_data": "u"}, {"user_data": "u", "network_data": empty}} {
		got, err := WithNetwork(drive, describeLong)
		require.NoError(t, err)
		assert.Equal(t, map[string]any{"user_data": "u", "network_data": longNetwork}, got)
		assert.NotEqual(t, longNetwork, drive["network_data"], "the caller's drive stays")
	}
	down := errors.New("down")
	failing := func() (map[string]any, error) { return nil, down }
	for i, drive := range []any{
		nil, "", "https://example.test/drive", packedWith(t, given), packedWith(t, nil),
		map[string]any{"network_data": given},
		map[string]any{"network_data": map[string]any{"version": 2}},
	} {
		got, err := WithNetwork(drive, failing)
		require.NoError(t, err, i)
		assert.Equal(t, drive, got, i)
	}
	drive := packedWith(t, empty)
	_, err := WithNetwork(drive, failing)
	require.ErrorIs(t, err, down)
	got, err := WithNetwork(drive, func() (map[string]any, error) { return nil, nil })
	require.NoError(t, err)
	assert.Equal(t, drive, got)
}

func TestAnImageFromNovaGetsNetworkDataInEveryFolder(t *testing.T) {
	slow.Test(t, "it needs genisoimage")
	tree, file, folders := t.TempDir(), filepath.Join(t.TempDir(), "drive.iso"), []string{"2015-10-15", "2018-08-27", "latest"}
	for _, name := range folders {
		folder := filepath.Join(tree, "openstack", name)
		require.NoError(t, os.MkdirAll(folder, 0o755))
		require.NoError(t, os.WriteFile(filepath.Join(folder, "network_data.json"), []byte(emptyNetwork), 0o644))
		require.NoError(t, os.WriteFile(filepath.Join(folder, "user_data"), []byte(name), 0o644))
	}
	for _, flags := range []string{"-ldots -allow-lowercase -allow-multidot -l", "-iso-level 1"} { // Nova's, and short names
		iso, err := exec.CommandContext(t.Context(), "genisoimage", append(strings.Fields(flags), "-quiet", "-J", "-r", "-V", label, tree)...).Output()
		require.NoError(t, err)
		drive, err := pack(iso)
		require.NoError(t, err)
		got, err := WithNetwork(drive, describeLong)
		require.NoError(t, err)
		require.NoError(t, os.WriteFile(file, unpacked(t, got.(string)), 0o600))
		for _, name := range folders {
			for _, names := range []string{"-R", "-J"} {
				assert.JSONEq(t, `{"links":["`+strings.Repeat("x", sector)+`"]}`, isoinfo(t, file, names, "-x", "/openstack/"+name+"/network_data.json"))
				assert.Equal(t, name, isoinfo(t, file, names, "-x", "/openstack/"+name+"/user_data"))
			}
		}
	}
}

func FuzzADamagedImageIsSearchedSafely(f *testing.F) {
	whole := isoImage(unpacked(f, packedWith(f, map[string]any{"links": []any{}})))
	files := whole.networkFiles()
	require.Len(f, files, 2*len(versions))
	for _, at := range []int{int(files[0]), isoVolume + volumeRoot} {
		for _, field := range []int{0, recordPlace + 3, recordSize + 3, recordFlags, recordName - 1} {
			f.Add(uint(at+field), []byte{0xff}, uint(len(whole)))
			f.Add(uint(0), []byte{}, uint(at+field))
		}
	}
	f.Fuzz(func(_ *testing.T, at uint, damage []byte, size uint) {
		iso := slices.Clone(whole)
		copy(iso[at%uint(len(iso)):], damage)
		iso = slices.Clip(iso[:min(size, uint(len(iso)))])
		iso.replace(iso.networkFiles(), []byte(emptyNetwork))
	})
}
