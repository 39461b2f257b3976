// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package configdrive

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/text/encoding/unicode"

	"ferrite/internal/text/textfile"
)

const (
	someUserData = "#cloud-config\r\nhostname: wéb\r\npassword: hunter2\r\n"
	someMIME     = "Content-Type: multipart/mixed; boundary=\"b\"\nMIME-Version: 1.0\n\n--b\nContent-Type: text/cloud-config\n\n#cloud-config\n{}\n--b--\n"
)

func gzipped(text string) string {
	var b bytes.Buffer
	z := gzip.NewWriter(&b)
	_, _ = z.Write([]byte(text))
	_ = z.Close()
	return b.String()
}

func inBase64(text string) string { return base64.StdEncoding.EncodeToString([]byte(text)) }

func utf16(text string, order unicode.Endianness, mark unicode.BOMPolicy) string {
	out, _ := unicode.UTF16(order, mark).NewEncoder().String(text)
	return out
}

func powerShell(text string) string { return utf16(text, unicode.LittleEndian, unicode.UseBOM) }

func someISO(t *testing.T) string {
	t.Helper()
	iso, err := image(map[string][]byte{"user_data": []byte(someUserData)})
	require.NoError(t, err)
	return string(iso)
}

func fatImage(label string) string {
	data := make([]byte, 4096)
	copy(data[43:], label+strings.Repeat(" ", 11-len(label))+"FAT12   ")
	copy(data[510:], "\x55\xaa")
	return string(data)
}

func TestUserDataBecomesADriveHoweverItWasSaved(t *testing.T) {
	for name, file := range map[string]string{
		"plain":              someUserData,
		"byte-order mark":    textfile.Mark + someUserData,
		"UTF-16":             powerShell(someUserData),
		"UTF-16, big-endian": utf16(someUserData, unicode.BigEndian, unicode.UseBOM),
		"gzip":               gzipped(someUserData),
		"gzip of UTF-16":     gzipped(powerShell(someUserData)),
		"base64":             inBase64(someUserData) + "\n",
		"gzip and base64":    powerShell(inBase64(gzipped(someUserData)) + "\r\n"),
		"JSON with a mark":   textfile.Mark + `{"user_data": "#cloud-config\r\nhostname: wéb\r\npassword: hunter2\r\n"}`,
	} {
		drive, warnings, err := FromFile([]byte(file))
		require.NoError(t, err, name)
		assert.Equal(t, map[string]any{"user_data": someUserData}, drive, name)
		assert.Empty(t, warnings, name)
	}
}

func TestEveryKindOfUserDataIsPassedOnUnchanged(t *testing.T) {
	for _, text := range []string{
		someMIME, "From nobody Fri Jan  2 10:00:00 2026\n" + someMIME, "#!/bin/sh\ncat <<E\n" + textfile.Mark + "\nE\n", "\n#Cloud-Config\n---\na: 1\na: !!str 2\n",
		"#cloud-config\n", "#include\nhttp://192.0.2.1/a\n", "## template: jinja\n#cloud-config\n{% if x %}\n", "#cloud-config-archive\n- a\n",
		"#cloud-config\n" + `{"a": "b\/c\\/ \ud83d\ude00"}`,
		"#ps1_sysnative\nhostname\n", `{"ignition": {"version": "3.4.0"}}`, "#!/bin/sh\n#" + strings.Repeat("-", 43) + "FAT\n",
	} {
		drive, warnings, err := FromFile([]byte(text))
		require.NoError(t, err, text)
		assert.Equal(t, map[string]any{"user_data": text}, drive)
		assert.Empty(t, warnings, text)
	}
}

func TestOnlyAFileSystemIsPassedOnAsAnImage(t *testing.T) {
	for _, img := range []string{someISO(t), fatImage("CONFIG-2"), fatImage("cidata")} {
		for _, file := range []string{img, gzipped(img), inBase64(img), inBase64(gzipped(img)) + "\n", powerShell(inBase64(gzipped(img)))} {
			drive, warnings, err := FromFile([]byte(file))
			require.NoError(t, err)
			require.IsType(t, "", drive)
			assert.Equal(t, img, string(unpacked(t, drive.(string))))
			assert.Empty(t, warnings)
		}
	}
}

func TestWhatNoInstanceWouldReadIsRefusedWithItsCause(t *testing.T) {
	iso, packed := someISO(t), inBase64(gzipped(someISO(t)))
	for file, want := range map[string]string{
		" \n":                                                   "empty",
		"---\n" + someUserData:                                  "remove what is above line 2",
		"# ours\n\n#!/bin/sh\n":                                 "remove what is above line 3",
		"# cloud-config\npassword: hunter2\n":                   `the first line must be "#cloud-config"`,
		"#cloud_config\npassword: hunter2\n":                    `the first line must be "#cloud-config"`,
		"password: hunter2\n":                                   `the first line must be "#cloud-config"`,
		"hunter22":                                              `the first line must be "#cloud-config"`,
		gzipped("password: hunter2\n"):                          `the first line must be "#cloud-config"`,
		"#cloud-config\nusers:\n\t- hunter2\n":                  "invalid YAML at or after line 3",
		"#cloud-config\npassword: *hunter2\n":                   "quote values that begin with *",
		"#cloud-config\npassword: !hunter2\n":                   "line 2: YAML takes a value that begins with ! for a tag",
		"#cloud-config\na: {{ hunter2 }}\n":                     "line 2: replace the variable",
		"#cloud-config\na: 1\n---\nb: 2\n":                      "line 3 begins a second YAML document",
		"#cloud-config\npassword:hunter2\n":                     "line 2: wanted keys with values",
		"#cloud-config\n# M\xfcller\n":                          "line 2: is not UTF-8",
		strings.Replace(someMIME, "MIME-Version: 1.0\n", "", 1): "MIME-Version",
		"{\n\"user_data\": \"hunter2\",\n}":                     "line 3, character 1: invalid JSON",
		`{"userdata": "hunter2"}`:                               `no "userdata"`,
		"PK\x03\x04\x14\x00\x00\x00":                            "a ZIP archive",
		strings.Repeat("\x00", 510) + "\x55\xaa":                "partition table",
		strings.Repeat("\x00", 4096):                            "nor a file system",
		powerShell(someUserData)[2:]:                            "UTF-16 without a byte-order mark",
		"#cloud-config\rpassword: hunter2\r":                    "end with CR alone",
		powerShell(iso):                                         "saved as text",
		iso[:len(iso)-sector]:                                   "ISO 9660 image is cut short",
		gzipped(someUserData)[:20]:                              "cut short or damaged",
		packed[:len(packed)/2|1]:                                "cut short or damaged",
		gzipped(gzipped(gzipped(gzipped(gzipped(iso))))):        "packed more than 4 times",
	} {
		_, _, err := FromFile([]byte(file))
		require.ErrorContains(t, err, want, "%.60q", file)
		assert.NotContains(t, err.Error(), "hunter2")
	}
}

func TestADriveForAnotherReaderGetsAWarning(t *testing.T) {
	for file, want := range map[string]string{
		fatImage("NO NAME"):                               `the label "NO NAME"`,
		"#kairos-config\nusers: []\n":                     "cloud-init ignores",
		`{"user_data": "` + inBase64(someUserData) + `"}`: "cloud-init ignores",
		`{"user_data": "#cloud-config\n\ta: 1"}`:          "invalid YAML",
	} {
		_, warnings, err := FromFile([]byte(file))
		require.NoError(t, err)
		require.Len(t, warnings, 1, "%.60q", file)
		assert.Contains(t, warnings[0], want)
	}
}

func TestLongNumbersOfAJSONDriveKeepTheirDigits(t *testing.T) {
	drive, _, err := FromFile([]byte(`{"meta_data": {"id": 12345678901234567891}}`))
	require.NoError(t, err)
	text, err := Pack(drive, someNode)
	require.NoError(t, err)
	assert.Contains(t, string(unpacked(t, text)), `"id":12345678901234567891`)
}

func TestUserDataThatAClientPackedAsAnImageBecomesADrive(t *testing.T) {
	for i, given := range []any{
		inBase64(gzipped(someUserData)), inBase64(gzipped(powerShell(someUserData))), inBase64(gzipped(gzipped(someUserData))),
		map[string]any{"user_data": textfile.Mark + someUserData},
	} {
		text, err := Pack(given, someNode)
		require.NoError(t, err)
		iso := unpacked(t, text)
		require.NotNil(t, fileSystemOf(iso), i)
		assert.True(t, bytes.Contains(iso, []byte("\x00"+someUserData)), i)
		assert.True(t, bytes.Contains(iso, []byte(someNode.UUID)), i)
	}
}

const someTalos = "version: v1alpha1\nmachine:\n  type: worker\n"

// Release 0.2.0 took each of these files, and an instance with the right reader could use it.
func TestWhatAnotherReaderMayUseIsPassedOnWithAWarning(t *testing.T) {
	for text, want := range map[string]string{
		"# worker of cloud a\n" + someTalos:                  "Talos",
		"# Bottlerocket\n[settings]\nmotd = 'hi'\n":          "cloud-init would ignore",
		"# ours\n[files]\nrun = <<E\n#!/bin/sh\nE\n":         "cloud-init would ignore",
		"# by Ansible\n#cloud-config\ninstall:\n  auto: 1\n": "remove what is above line 2",
		"#cloud-config\nstages: {}\n---\nk3s: {}\n":          "second YAML document",
		"#ps1\n# M\xfcller\n":                                "not UTF-8",
		"#!/bin/sh\nexit\n\x00\xff\n" + textfile.Mark:        "neither text",
	} {
		drive, warnings, err := FromFile([]byte(text))
		require.NoError(t, err, text)
		assert.Equal(t, map[string]any{"user_data": text}, drive)
		require.Len(t, warnings, 1, text)
		assert.Contains(t, warnings[0], want)
	}
	erofs, iso := strings.Repeat("\x00", 1024)+"\xe2\xe1\xf5\xe0\r", someISO(t)
	for _, img := range []string{erofs, iso[:len(iso)-100]} {
		for _, file := range []string{img, gzipped(img), inBase64(gzipped(img))} {
			drive, _, err := FromFile([]byte(file))
			require.NoError(t, err)
			assert.Equal(t, img, string(unpacked(t, drive.(string))))
		}
	}
	for _, file := range []string{"{\"user_data\": \"#!/bin/sh\\n# M\xfcller\"}", "#cloud-config\n%YAML 1.2\n---\na: 1\n"} {
		drive, _, err := FromFile([]byte(file))
		require.NoError(t, err, file)
		assert.Contains(t, drive, "user_data")
	}
}

func TestTalosIsKnownAndButaneIsNamed(t *testing.T) {
	warnings, err := CheckUserData(someTalos)
	require.NoError(t, err)
	assert.Contains(t, warnings[0], "Talos")
	_, err = CheckUserData("# Bottlerocket\n[settings]\n")
	require.ErrorContains(t, err, "--allow other-reader")
	_, _, err = FromFile([]byte("# web\nvariant: fcos\nversion: 1.5.0\n"))
	require.ErrorContains(t, err, "butane --strict")
}

func TestNothingIsAMistakeForAnotherReader(t *testing.T) {
	for _, file := range []string{"[settings]\n", "#cloud-config\n\ta: 1\n", "PK\x03\x04\x14\x00\x00\x00"} {
		_, _, err := FromFile([]byte(file))
		require.ErrorContains(t, err, "--allow other-reader")
		drive, warnings, err := FromFileForOtherReader([]byte(file))
		require.NoError(t, err)
		assert.NotEmpty(t, drive)
		assert.Len(t, warnings, 1)
	}
}
