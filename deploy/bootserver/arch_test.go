// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bootserver

import (
	"context"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/deploy/boot"
	"ferrite/internal/host/cpuarch"
	"ferrite/internal/host/cpuarch/archtest"
	"ferrite/node"
)

// command returns the first argument of a script's command, or "".
func command(script, name string) string {
	return append(regexp.MustCompile(`(?m)^`+name+` (\S+)`).FindStringSubmatch(script), "", "")[1]
}

func TestIPXEsReportChoosesTheKernel(t *testing.T) {
	const stranger = "00:11:22:33:44:66"
	for _, row := range []struct{ card, recorded, reported, want string }{
		{mac, "", "arm64", archtest.ARM64Kernel},
		{mac, "x86_64", "arm64", archtest.ARM64Kernel},
		{mac, "aarch64", "i386", archtest.X86Kernel},
		{mac, "aarch64", "", archtest.ARM64Kernel},
		{mac, "aarch64", "a%0Ashell", archtest.ARM64Kernel},
		{stranger, "", "arm64", archtest.ARM64Kernel},
		{stranger, "", "x86_64", archtest.X86Kernel},
	} {
		r := newRig(t, asReported(waiting(node.InspectWait, ""), row.recorded))
		files := map[string]string{cpuarch.X86: r.write("x", archtest.X86Kernel), cpuarch.ARM64: r.write("a", archtest.ARM64Kernel)}
		r.Discovery, r.BootFiles = true, func(n *node.Node) (string, string) {
			return files[cpuarch.OfNode(n.Properties)], files[cpuarch.OfNode(n.Properties)]
		}
		text, _ := r.script(row.card + "?arch=" + row.reported)
		require.Equal(t, row.want, r.get(command(text, "kernel")).Body.String(), "%+v", row)
		require.Equal(t, row.want, r.get(command(text, "initrd --name ramdisk")).Body.String(), "%+v", row)

		text, _ = r.script(row.card + "?arch=riscv64")
		require.Empty(t, command(text, "kernel"))
		require.Equal(t, row.card == mac, strings.Contains(text, "riscv64:URL to the settings deploy_kernel_by_arch"), text)
	}
}

func TestAMachineDoesNotGetAnotherArchitecturesKernel(t *testing.T) {
	r := newRig(t, waiting(node.CleanWait, ""))
	r.write("kernel", archtest.X86Kernel)
	failures := make(chan string, 1)
	r.Do = func(_ context.Context, _ string, _ node.Meta, m node.Msg) (any, error) {
		if why := m.(node.BootProgress).Failure; why != "" {
			failures <- why
		}
		return nil, nil
	}
	text, _ := r.script(mac + "?arch=arm64")
	require.Equal(t, http.StatusServiceUnavailable, r.get(command(text, "kernel")).Code)
	require.Contains(t, <-failures, "the kernel is for x86_64, and the machine is aarch64: add aarch64:URL to the settings deploy_kernel_by_arch")
}

func TestARequestIsRefusedForAnotherArchitecturesPrograms(t *testing.T) {
	for name, row := range map[string]struct {
		arch, kernel, loader string
		cd                   bool
		want                 string
	}{
		"x86 kernel":              {"arm64", archtest.X86Kernel, "", false, "deploy_kernel_by_arch"},
		"ARM64 kernel":            {"amd64", archtest.ARM64Kernel, "", false, "x86_64:URL"},
		"x86 boot loader":         {"aarch64", archtest.ARM64Kernel, archtest.X86Loader, true, "aarch64:URL to the setting bootloader_by_arch"},
		"CD without cpu_arch":     {"", archtest.ARM64Kernel, archtest.X86Loader, true, "set the node's properties.cpu_arch"},
		"site with only ARM64":    {"aarch64", archtest.ARM64Kernel, archtest.ARM64Loader, true, ""},
		"that before inspection":  {"", archtest.ARM64Kernel, archtest.ARM64Loader, true, ""},
		"unused boot loader":      {"aarch64", archtest.ARM64Kernel, archtest.X86Loader, false, ""},
		"what a BMC calls x86-64": {"i686", archtest.X86Kernel, archtest.X86Loader, true, ""},
		"unrecognized files":      {"aarch64", "kernel", fatImage, true, ""},
	} {
		r := newRig(t, nil)
		r.Bootloader = r.write("loader", row.loader)
		err := r.CheckArch(&node.Node{Properties: map[string]any{"cpu_arch": row.arch}}, r.write("k", row.kernel), row.cd, false, false)
		if row.want == "" {
			require.NoError(t, err, name)
		} else {
			require.ErrorContains(t, err, row.want, name)
		}
	}
}

func TestAnARM64CDHasItsOwnGRUBAndNoISOLINUX(t *testing.T) {
	n := asReported(waiting(node.CleanWait, "token"), cpuarch.ARM64)
	r := newRig(t, n)
	r.write("kernel", archtest.ARM64Kernel)
	r.DefaultBootMode, r.Bootloader = "bios", r.write("x86", archtest.X86Loader)
	require.ErrorContains(t, r.PrepareISO(t.Context(), n, time.Minute), "its boot loader for x86_64")

	r.BootloaderByArch = []string{"arm64:" + r.write("arm", archtest.ARM64Loader)}
	cd := r.get(r.signed(r.ISOURL(n, "127.0.0.1"))).Body.String()
	require.Equal(t, []bool{true, false, false}, []bool{strings.Contains(cd, "BOOTAA64"), strings.Contains(cd, "BOOTX64"), strings.Contains(cd, "isolinux")})

	r.Bootloader, r.BootloaderByArch = "", nil
	for _, file := range []string{"gcdx64.efi", "gcdaa64.efi"} { // sites without x86 machines have used the first name
		want := r.write(file, archtest.ARM64Loader)
		loaders, err := r.bootloaders(n)
		require.NoError(t, err)
		require.Equal(t, []string{want}, loaders)
	}
}

func TestIPXEForARM64IsServedUnderItsNames(t *testing.T) {
	r := newRig(t, nil)
	r.write(boot.IPXEForUEFI, archtest.X86Loader)
	r.write(boot.IPXEForARM64, archtest.ARM64Loader)
	r.IPXENames = []string{"aarch64:own.efi"}
	files, err := r.Programs()
	require.NoError(t, err)
	require.Equal(t, filepath.Join(r.dir, boot.IPXEForARM64), files["own.efi"], "the default stands in")
	require.Equal(t, archtest.ARM64Loader, r.get("/boot/aa64.efi").Body.String())
	require.Equal(t, archtest.X86Loader, r.get("/boot/ipxe.efi").Body.String())
	r.write("own.efi", "the site's")
	require.Equal(t, "the site's", r.get("/boot/aa64.efi").Body.String())
}

func TestALiveISOBootsBySanboot(t *testing.T) {
	source := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/live" {
			w.WriteHeader(http.StatusForbidden)
			return
		}
		http.ServeContent(w, r, "", time.Unix(1e9, 0), strings.NewReader("a live system"))
	}))
	defer source.Close()
	private := strings.Replace(source.URL, "//", "//user:hush@", 1)
	const served = "live.iso"
	for _, row := range []struct{ url, downloadSource, want string }{
		{source.URL + "/live", "local", served},
		{source.URL + "/live", "http", source.URL + "/live"},
		{source.URL + "/far", "local", source.URL + "/far"},
		{source.URL + "/${x} || shell", "http", ""},
		{private + "/live", "http", served},
		{source.URL + "/live?temp_url_sig=hush", "http", served},
		{private + "/far", "local", ""},
	} {
		n := ramdiskInstance("a")
		n.InstanceInfo = map[string]any{"boot_iso": row.url}
		r := newRig(t, n)
		r.DownloadSource = row.downloadSource
		text, _ := r.script(mac)
		require.NotContains(t, text, "hush")
		require.Contains(t, text, "chain --replace", "the machine asks again, and never boots its disk")
		url := command(text, "sanboot")
		if row.want != served {
			require.Equal(t, row.want, url, text)
			continue
		}
		q, w := httptest.NewRequest(http.MethodGet, url, nil), httptest.NewRecorder()
		q.Header.Set("Range", "bytes=2-5")
		r.Handler().ServeHTTP(w, q)
		require.Equal(t, "live", w.Body.String())

		cleaned := waiting(node.CleanWait, "")
		cleaned.InstanceInfo = n.InstanceInfo
		r.store.set(cleaned)
		require.Equal(t, http.StatusNotFound, r.get(url).Code, "the URL ends with the instance")
		_, urls := r.script(mac)
		require.Len(t, urls, 2, "an agent boots from its kernel")
	}
}

func TestARunningInstanceKeepsItsKernelBesideAnISO(t *testing.T) {
	n := ramdiskInstance("a")
	n.InstanceInfo = map[string]any{"boot_iso": "http://h/i", "kernel": "k", "ramdisk": "r"}
	_, urls := newRig(t, n).script(mac)
	require.Len(t, urls, 2)
}
