// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package boot

import (
	"bytes"
	"io"
	"os"
	"os/exec"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/slow"
)

const debianGRUB = "/usr/lib/grub/x86_64-efi/monolithic/gcdx64.efi"

// tool runs another project's program as a referee.
func tool(t *testing.T, args ...string) string {
	t.Helper()
	slow.Test(t, "it needs "+args[0])
	out, err := exec.Command(args[0], args[1:]...).Output()
	if err != nil {
		t.Fatalf("%v: %v (make deps installs what tests need)", args, err)
	}
	return string(out)
}

func tempFile(t *testing.T, content string) string {
	path := t.TempDir() + "/file"
	if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func buildTemplate(t *testing.T, kernel, loader string) (*bytes.Reader, error) {
	out := tempFile(t, "")
	err := Template{Kernel: tempFile(t, kernel), Ramdisk: tempFile(t, "a ramdisk"), Bootloader: tempFile(t, loader), Network: true}.Build(out, t.TempDir())
	data, _ := os.ReadFile(out)
	return bytes.NewReader(data), err
}

func TestNodesShareOneISOTemplate(t *testing.T) {
	grub := tool(t, "cat", debianGRUB)
	template, err := buildTemplate(t, "a kernel", grub)
	if err != nil {
		t.Fatal(err)
	}
	var esp string
	for _, name := range []string{"first-node", "second"} {
		p, network := Params{API: "http://192.0.2.1", Token: "token-" + name, Media: name}, `{"links":["ü `+name+`"]}`
		cd, err := OpenISO(template, template.Size(), p, []byte(network))
		if err != nil {
			t.Fatal(err)
		}
		data, _ := io.ReadAll(cd)
		iso := tempFile(t, string(data))
		config, _ := GRUB(p)
		for path, want := range map[string]string{".disk/info": "Ferrite\n", "vmlinuz": "a kernel", "initrd": "a ramdisk", grubPath: config, networkPath: network} {
			if got := strings.TrimRight(tool(t, "isoinfo", "-R", "-i", iso, "-x", "/"+path), " "); got != want {
				t.Errorf("%s is %.200q, want %.200q", path, got, want)
			}
		}
		for _, want := range []string{"Volume id: config-2", "Publisher id: " + name + "\n", "Arch 239", "Bootid 88"} {
			if got := tool(t, "isoinfo", "-d", "-i", iso); !strings.Contains(got, want) {
				t.Errorf("no %q in %s", want, got)
			}
		}
		esp = tool(t, "isoinfo", "-R", "-i", iso, "-x", "/"+espPath)
	}
	if tool(t, "mtype", "-i", tempFile(t, esp), "::EFI/BOOT/BOOTX64.EFI") != grub {
		t.Error("the EFI system partition does not hold GRUB")
	}
	if _, err := OpenISO(template, template.Size(), Params{}, make([]byte, networkSize+1)); err == nil {
		t.Error("oversized network data was accepted")
	}

	// A BMC may read ranges from several conductors, so the files of each build must lie at the same offsets.
	again, err := buildTemplate(t, "a kernel", esp)
	if err != nil {
		t.Fatal(err)
	}
	a, _ := io.ReadAll(template)
	b, _ := io.ReadAll(again)
	if files := bytes.Index(a, []byte("a ramdisk")); !bytes.Equal(a[files:], b[files:]) || bytes.Index(a, []byte(esp)) != bytes.Index(b, []byte(esp)) {
		t.Error("two builds differ beyond their directories")
	}
}

func TestUnusableISOInputsAreNamed(t *testing.T) {
	for want, in := range map[string][2]string{"kernel has 0 bytes": {"", "x"}, "neither an EFI program": {"a kernel", "<html>"}} {
		if _, err := buildTemplate(t, in[0], in[1]); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

func TestOverlayAtAnyOffset(t *testing.T) {
	o := overlay{strings.NewReader("0123456789"), map[int64][]byte{0: []byte("ab"), 5: []byte("cdef")}}
	if err := iotest.TestReader(io.NewSectionReader(o, 0, 10), []byte("ab234cdef9")); err != nil {
		t.Error(err)
	}
}

func TestISOForLegacyBIOS(t *testing.T) {
	t.Parallel()
	out, module := tempFile(t, ""), tool(t, "cat", "/usr/lib/syslinux/modules/bios/ldlinux.c32")
	build := func(program string) error {
		return Template{
			Kernel: tempFile(t, "a kernel"), Ramdisk: tempFile(t, "a ramdisk"), Bootloader: tempFile(t, tool(t, "cat", debianGRUB)),
			ISOLINUX: tempFile(t, program), LDLinux: tempFile(t, module),
		}.Build(out, t.TempDir())
	}
	require.ErrorContains(t, build("<html>"), "not ISOLINUX")
	require.NoError(t, build(tool(t, "cat", "/usr/lib/ISOLINUX/isolinux.bin")))
	template := strings.NewReader(tool(t, "cat", out))
	cd, err := OpenISO(template, template.Size(), Params{Token: "t0k3n"}, nil)
	require.NoError(t, err)
	data, _ := io.ReadAll(cd)
	iso := tempFile(t, string(data))
	require.Contains(t, tool(t, "isoinfo", "-d", "-i", iso), "Arch 0 (x86)")
	require.Contains(t, tool(t, "isoinfo", "-R", "-i", iso, "-x", "/"+isolinuxConfigPath), "\nappend ipa-agent-token=t0k3n\n")
	require.Equal(t, module, tool(t, "isoinfo", "-R", "-i", iso, "-x", "/isolinux/ldlinux.c32"))
	_, err = OpenISO(template, template.Size(), Params{Append: strings.Repeat("x", maxCommandLine+1)}, nil)
	require.ErrorContains(t, err, "shorten kernel_append_params")
}
