// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package answerfile

import (
	"encoding/binary"
	"io"
	"os"
	"os/exec"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/slow"
)

func wide(order binary.AppendByteOrder, start string) func(string) []byte {
	return func(text string) (out []byte) {
		for _, unit := range utf16.Encode([]rune(start + text)) {
			out = order.AppendUint16(out, unit)
		}
		return out
	}
}

func TestFillKeepsEveryOtherByte(t *testing.T) {
	const rest = "\r\n%post ${a} $b {{ c }} %d% @e <f>&amp; 彟 😀 __init__ __FERRITE_DONE_URL__\r\n"
	for name, encode := range map[string]func(string) []byte{
		"UTF-8":    func(text string) []byte { return []byte(text) },
		"not text": func(text string) []byte { return []byte("\xff\xfe\x80" + text) },
		"UTF-16LE": wide(binary.LittleEndian, "\uFEFF"), "UTF-16BE": wide(binary.BigEndian, "\uFEFF"),
		"LE without a mark": wide(binary.LittleEndian, ""), "BE without a mark": wide(binary.BigEndian, ""),
	} {
		file := encode("__FERRITE_HOSTNAME___a __FERRITE_IP____FERRITE_IP__" + rest + "__FERRITE_HOSTNAME__")
		require.Equal(t, []Name{DoneURL, Hostname, IP}, Names(file), name)
		require.Equal(t, encode("web1_a ::1::1"+rest+"web1"), Fill(file, map[Name]string{Hostname: "web1", IP: "::1"}), name)
	}
}

func TestMisspelledPlaceholdersAreFound(t *testing.T) {
	require.Equal(t, []Name{"__FERRITE_DONE_URL_", "__FERRITE_HOST__", "__FERRITE_ip__"}, Names([]byte("__FERRITE_HOST__ __FERRITE_ip__ __FERRITE_DONE_URL_ FERRITE_IP")))
}

func TestOtherProgramsReadTheDrive(t *testing.T) {
	slow.Test(t, "it needs mtools")
	large := strings.Repeat("0123456789\r\n", MaxSize/12)
	for name, c := range map[string]struct{ content, label, listed string }{
		"ks.cfg":           {"x", "OEMDRV", "::/ks.cfg\n"},
		"autounattend.xml": {large, "OEMDRV", "::/autounattend.xml\n"},
		"thirteen.long":    {large[:sector], "OEMDRV", "::/thirteen.long\n"},
		"user-data":        {"#cloud-config\n", "CIDATA", "::/user-data\n::/meta-data\n"},
	} {
		drive, err := Drive(name, []byte(c.content))
		require.NoError(t, err)
		image, err := io.ReadAll(drive)
		require.NoError(t, err)
		require.Len(t, image, DriveSize)
		file := t.TempDir() + "/drive.img"
		require.NoError(t, os.WriteFile(file, image, 0o600))
		mtools := func(program string, args ...string) string {
			out, err := exec.Command(program, append([]string{"-i", file + "@@32768"}, args...)...).CombinedOutput()
			require.NoError(t, err, "%s", out)
			return string(out)
		}
		require.Equal(t, c.content, mtools("mtype", "::"+name))
		require.Equal(t, c.listed, mtools("mdir", "-b"))
		require.Contains(t, mtools("mlabel", "-s", "::"), c.label)
	}
}
