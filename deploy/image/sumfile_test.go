// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package image

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestSumsAreReadWithTheirAlgorithm(t *testing.T) {
	short, long, other := strings.Repeat("ab", 32), strings.Repeat("cd", 64), strings.Repeat("ef", 64)
	for file, want := range map[string]string{
		"SHA2-256(a.qcow2)= " + short:                                                     short,
		"SHA256(a.qcow2)= " + short + "\nSHA2-512(a.qcow2)= " + long:                      long,
		"# a.qcow2: 12 bytes\nSHA256 (a.qcow2) = " + short:                                short,
		"sha256 (a.qcow2) " + short:                                                       short,
		short + " 1234 a.qcow2":                                                           short,
		"# BLAKE2B HASH\n" + other + "  a.qcow2\n# SHA512 HASH\n" + long + "  a.qcow2":    long,
		"# SHA256 HASH\n" + short + "  a.qcow2\n# WHIRLPOOL HASH\n" + other + "  a.qcow2": short,
		"# SHA512 HASH\n" + long + "  b.qcow2\n# BLAKE2B HASH\n" + other + "  a.qcow2":    "",
		"BLAKE2b (a.qcow2) = " + other + "\nSHA256 (a.qcow2) = " + short:                  short,
		"SHA3-256 (a.qcow2) = " + short:                                                   "",
		"SHA2-512/256(a.qcow2)= " + short:                                                 "",
		"# " + short + "  a.qcow2":                                                        "",
	} {
		require.Equal(t, want, FindChecksum([]byte(file), "a.qcow2"), file)
	}
}

func TestOnlyPermittedFormatsPass(t *testing.T) {
	plain, partitioned := []byte("a file system"), append(make([]byte, 510), 0x55, 0xaa)
	for name, c := range map[string]struct {
		permitted      Formats
		head           []byte
		declared, want string
	}{
		"raw includes gpt":            {Formats{"raw"}, partitioned, "gpt", "raw"},
		"gpt alone":                   {Formats{"gpt"}, partitioned, "", "raw"},
		"gpt needs a partition table": {Formats{"gpt"}, plain, "raw", ""},
		"no raw":                      {Formats{"qcow2"}, plain, "", ""},
		"no qcow2":                    {Formats{"raw"}, []byte("QFI\xfb"), "", ""},
		"iso is left to the agent":    {nil, plain, "iso", "iso"},
		"no iso":                      {Formats{"raw"}, plain, "iso", ""},
		"vmdk by default":             {nil, []byte("KDMV"), "vmdk", ""},
		"vmdk where permitted":        {Formats{"raw", "vmdk"}, []byte("KDMV"), "", "vmdk"},
	} {
		got, err := c.permitted.ForAgent(c.head, c.declared)
		if c.want == "" {
			require.ErrorContains(t, err, "wanted", name)
		} else {
			require.NoError(t, err, name)
			require.Equal(t, c.want, got, name)
		}
	}
	require.ErrorContains(t, Formats{"qcow2"}.CheckDeclared("raw"), "permitted_image_formats", "the agent would write it unseen")
	require.ErrorContains(t, Formats{"raw"}.checkCached(Image{Packed: true}), "qcow2")
}
