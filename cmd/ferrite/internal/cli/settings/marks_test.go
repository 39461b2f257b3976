// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package settings

import (
	"errors"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/persistence/datadir"
)

func TestKeystoneAppliesOnLoopbackExceptOnAnOldFolder(t *testing.T) {
	const conf = "[api]\nhost_ip = 127.0.0.1\n" +
		"[keystone_authtoken]\nauth_url = http://127.0.0.1:1\nusername = u\npassword = p\nproject_name = s\n"

	for want, files := range map[string][]string{
		"keystone": nil,
		"noauth":   {"wal/1.wal", acceptedFile, "all-ironic-options"},
	} {
		f := newSiteFolder(t, conf, files...)
		assert.Equal(t, want, f.start("--accept-ironic-options").String("auth_strategy"))

		f.write("wal/1.wal", "")
		assert.Equal(t, want, f.start().String("auth_strategy"), "at the next start")
	}
}

func TestANewMemberHoldsBackWhatItsClusterDoes(t *testing.T) {
	site := func(files ...string) siteFolder {
		f := newSiteFolder(t, strayLine, files...)
		f.write("ironic.conf.d/a.conf", "[DEFAULT]\nenabled_hardware_types = redfish")
		f.write("key", "AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAE=")
		return f
	}
	founder := Announcement(site().start())
	from050 := Announcement(site("wal/1.wal", acceptedFile).start())
	from040 := Announcement(site("wal/1.wal").start())

	for name, row := range map[string]struct {
		peers          []uint8
		files, options bool // whether they apply
	}{
		"the first founder":      {nil, true, true},
		"a new cluster":          {[]uint8{founder}, true, true},
		"options wait at a peer": {[]uint8{from050, founder}, true, false},
		"everything waits":       {[]uint8{from040}, false, false},
	} {
		f := site()
		c := f.command("--gossip-listen", "127.0.0.1:0", "--cluster-key-file", filepath.Join(f.dir, "key"))
		s, err := Load(c)
		require.NoError(t, err)
		require.NoError(t, NoteNewFolder(s))

		if errors.Is(Enter(c, s, row.peers), ErrClusterWaits) {
			s, err = LoadAsMember(c)
			require.NoError(t, err)
		}
		require.NoError(t, Enter(c, s, row.peers), name)
		assert.Equal(t, row.files, s.Given("enabled_hardware_types"), name)
		assert.Equal(t, row.options, s.Bool("automated_clean"), name)

		f.write("wal/1.wal", "")
		assert.Equal(t, s.Held(), f.start().Held(), "%s, after an interrupted start", name)
	}
}

func TestANewMemberDoesWithoutABrokenFileOnlyIfItsClusterMay(t *testing.T) {
	for name, row := range map[string]struct {
		peers  []uint8
		starts bool
	}{
		"the first founder":     {nil, false},
		"all files apply there": {[]uint8{uint8(datadir.AllMarks)}, false},
		"files wait there":      {[]uint8{0}, true},
	} {
		f := newSiteFolder(t, "[DEFAULT]\n")
		f.write("ironic.conf.d/a.conf", "[conductor]\nsync_power_state_interval = often")
		f.write("key", "AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAE=")
		c := f.command("--gossip-listen", "127.0.0.1:0", "--cluster-key-file", filepath.Join(f.dir, "key"))

		s, err := LoadForStart(c)
		require.NoError(t, err, name)
		require.Len(t, s.Held(), 1, name)
		assert.Contains(t, s.Held()[0], "often", name)

		err = Enter(c, s, row.peers)
		if row.starts {
			assert.NoError(t, err, name)
		} else {
			assert.ErrorContains(t, err, "often", name)
		}
	}
}

func TestAnOptionThat060IgnoredWaitsOnItsFolder(t *testing.T) {
	const key, conf = "deploy.ramdisk_image_download_source", "[deploy]\nramdisk_image_download_source = local"
	assert.Equal(t, "local", newSiteFolder(t, conf).start().String(key))

	f := newSiteFolder(t, conf, "wal/1.wal", acceptedFile, "all-ironic-options")
	assert.Equal(t, "http", f.start("--accept-ironic-options").String(key))
	assert.Regexp(t, "Start once with --deploy-ramdisk-image-download-source", f.start().Held())

	assert.Empty(t, f.start("--deploy-ramdisk-image-download-source=local").Held())
	assert.Equal(t, "local", f.start().String(key))
}
