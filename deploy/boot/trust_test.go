// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package boot

import (
	"bytes"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"io"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func trustOf(t *testing.T, raw ...string) []byte {
	var all []*x509.Certificate
	for _, r := range raw {
		all = append(all, &x509.Certificate{Raw: []byte(r)})
	}
	archive, err := TrustArchive(all)
	require.NoError(t, err)
	return archive
}

func TestTrustArchiveIsAnInitrd(t *testing.T) {
	dir := t.TempDir()
	tool(t, "sh", "-ec", `cd "$1"; gzip -dc "$2" >../plain; cpio --quiet -i --no-preserve-owner <../plain`, "-", dir, tempFile(t, string(trustOf(t, "private", "a public one", "private"))))
	block := func(raw string) string {
		return string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: []byte(raw)}))
	}
	for _, folder := range []string{"ironic-python-agent.d", "ironic-python-agent.conf.d"} {
		config, err := os.ReadFile(dir + "/etc/" + folder + "/ironic-tls.conf")
		require.NoError(t, err)
		cafile, found := strings.CutPrefix(strings.TrimSpace(string(config)), "[DEFAULT]\ncafile = ")
		require.True(t, found, "%s", config)
		bundle, err := os.ReadFile(dir + cafile)
		require.NoError(t, err)
		require.Equal(t, block("private")+block("a public one"), string(bundle))
	}
	require.Empty(t, tool(t, "sh", "-ec", `gzip -dc "$1" | cpio --quiet -t`, "-", tempFile(t, string(trustOf(t)))), "an empty cafile would trust no server")
}

func TestTrustArchiveHasALimit(t *testing.T) {
	huge := make([]byte, trustSize)
	_, _ = rand.Read(huge)
	_, err := TrustArchive([]*x509.Certificate{{Raw: huge}})
	require.ErrorContains(t, err, "wanted 524288 at most")
}

func TestEveryBootLoaderNamesTheSecondInitrd(t *testing.T) {
	for _, trust := range [][]byte{nil, trustOf(t, "private")} {
		p := Params{API: "https://api", Trust: trust}
		script, err := Script("http://boot/n/sig/kernel", "http://boot/n/sig/ramdisk", p)
		require.NoError(t, err)
		grub, err := GRUB(p)
		require.NoError(t, err)
		isolinux, err := isolinuxConfig(p)
		require.NoError(t, err)
		if trust == nil {
			require.NotContains(t, script+grub+string(isolinux), "trust")
			continue
		}
		require.Contains(t, script, " initrd=ramdisk initrd=trust ")
		require.Contains(t, script, "/ramdisk || goto again\ninitrd --name trust http://boot/n/sig/trust || goto again\nboot\n")
		require.Contains(t, grub, "\ninitrd /initrd /boot/grub/trust.img\n")
		require.Contains(t, string(isolinux), "\ninitrd /initrd,/boot/grub/trust.img\n")
	}
}

// A BMC may be reading a CD while conductors are restarted with agent.api_ca_file, or with another certificate in it.
func TestAuthoritiesDoNotMoveKernelAndRamdiskOnTheCD(t *testing.T) {
	fat := "FAT" + strings.Repeat(" ", 507) + "\x55\xaa rest"
	cd := func(room bool, trust []byte) ([]byte, error) {
		out := tempFile(t, "")
		require.NoError(t, Template{Kernel: tempFile(t, "a kernel"), Ramdisk: tempFile(t, "a ramdisk"), Bootloader: tempFile(t, fat), Trust: room}.Build(out, t.TempDir()))
		template, err := os.ReadFile(out)
		require.NoError(t, err)
		if !room { // as an older version has left it in the cache
			template = append(template[:len(template)-40], template[len(template)-32:]...)
		}
		r, err := OpenISO(bytes.NewReader(template), int64(len(template)), Params{Trust: trust}, nil)
		if err != nil {
			return nil, err
		}
		return io.ReadAll(r)
	}
	archive := trustOf(t, "private")
	without, err := cd(false, nil)
	require.NoError(t, err)
	with, err := cd(true, archive)
	require.NoError(t, err)
	for _, content := range []string{"a kernel", "a ramdisk", fat, "linux /vmlinuz"} {
		require.Equal(t, bytes.Index(without, []byte(content)), bytes.Index(with, []byte(content)), "%.20q", content)
	}
	file := tool(t, "isoinfo", "-R", "-i", tempFile(t, string(with)), "-x", "/"+trustPath)
	require.Equal(t, string(archive)+strings.Repeat("\x00", trustSize-len(archive)), file)
}
