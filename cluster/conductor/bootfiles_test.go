// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"fmt"
	"io"
	"net/http"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// bootSource serves each file's own path as its content. It wants a login below /private, and lets no conductor in below /far.
func bootSource(t *testing.T) string {
	s := newServer(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, password, _ := r.BasicAuth()
		if strings.HasPrefix(r.URL.Path, "/far") || strings.HasPrefix(r.URL.Path, "/private") && password != "hush" && r.URL.Query().Get("sig") != "hush" {
			w.WriteHeader(http.StatusForbidden)
		}
		_, _ = io.WriteString(w, r.URL.Path)
	}))
	t.Cleanup(s.Close)
	return s.URL
}

// netboot asks the boot server as iPXE does. It returns the script, and for each of its files the status with the body or the redirect.
func (r flowRig) netboot(mac string) (script string, files []string) {
	r.t.Helper()
	get := func(url string) string {
		client := http.Client{CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
		a, err := client.Get(url)
		require.NoError(r.t, err)
		defer a.Body.Close()
		body, err := io.ReadAll(a.Body)
		require.NoError(r.t, err)
		if to := a.Header.Get("Location"); to != "" {
			body = []byte(to)
		}
		return fmt.Sprint(a.StatusCode, " ", string(body))
	}
	script = get(r.c.bootURL + "/boot/mac/" + mac)
	for _, url := range regexp.MustCompile(`http://\S+/(kernel|ramdisk)\b`).FindAllString(script, -1) {
		files = append(files, get(url))
	}
	return script, files
}

// inspecting leaves a node in inspect wait, with a port unless mac is "".
func (r flowRig) inspecting(name, mac, kernel, ramdisk string) {
	r.t.Helper()
	id := field(r.want(201, "POST", "nodes", fmt.Sprintf(`{"name":%q,"driver":"fake-hardware","inspect_interface":"agent",
"driver_info":{"deploy_kernel":%q,"deploy_ramdisk":%q,"kernel_append_params":"own=1"}}`, name, kernel, ramdisk)), "uuid")
	if mac != "" {
		r.want(201, "POST", "ports", fmt.Sprintf(`{"node_uuid":%q,"address":%q}`, id, mac))
	}
	r.move(name, "manage", "", "manageable")
	r.move(name, "inspect", "", "inspect wait")
}

func TestAnUnknownMachineBootsOnlyWhatTheSettingsName(t *testing.T) {
	onFakeClock(t, func(t *testing.T) {
		source := bootSource(t)
		r := newFlowRig(t, 1, func(c *Config) {
			c.Direct.Kernel, c.Direct.Ramdisk, c.Boot.Append = source+"/site-k", source+"/site-r", "site=1"
		})
		r.inspecting("portless", "", source+"/own-k", source+"/own-r")
		script, files := r.netboot("02:00:00:00:00:09")
		assert.Contains(t, script, "site=1")
		assert.NotContains(t, script, "own=1")
		assert.Equal(t, []string{"200 /site-k", "200 /site-r"}, files)

		r = newFlowRig(t, 1, func(c *Config) { c.Direct.Kernel, c.Direct.Ramdisk = "", "" })
		r.inspecting("portless", "", source+"/own-k", source+"/own-r")
		script, _ = r.netboot("02:00:00:00:00:09")
		assert.Contains(t, script, "404 no node")
	})
}

func TestAMachineGetsItsKernelFromTheConductorAndNeverALogin(t *testing.T) {
	onFakeClock(t, func(t *testing.T) {
		source := bootSource(t)
		login := strings.Replace(source, "://", "://ci:hush@", 1)
		for mode, public := range map[string]string{"local": "200 /k", "http": "302 " + source + "/k"} {
			r := newFlowRig(t, 1, func(c *Config) { c.Boot.DownloadSource = mode })
			for i, row := range []struct{ kernel, ramdisk, wantKernel, wantRamdisk string }{
				{login + "/private/k", source + "/private/r?sig=hush", "200 /private/k", "200 /private/r"},
				{source + "/k", source + "/far/r", public, "302 " + source + "/far/r"},
				{login + "/far/k", "ftp://ci:hush@%/r", "503 the conductor cannot get this file", "503 boot: the URL names no file"},
			} {
				name, mac := fmt.Sprint("n", i), fmt.Sprint("02:00:00:00:00:0", i)
				r.inspecting(name, mac, source+"/k", row.ramdisk)
				r.set(name, "/driver_info/deploy_kernel", strconv.Quote(row.kernel)) // after the request, which refuses one of them
				script, files := r.netboot(mac)
				require.Len(t, files, 2, script)
				assert.Contains(t, files[0], row.wantKernel)
				assert.Contains(t, files[1], row.wantRamdisk)
				assert.NotContains(t, fmt.Sprint(script, files), "hush")
			}
		}
	})
}

func TestADeploymentFromURLsWithLoginsLeavesNoneInTheBackup(t *testing.T) { // L3
	onFakeClock(t, func(t *testing.T) {
		r := newFlowRig(t, 1, nil)
		name := r.available(0, "direct")
		private := strings.Replace(r.url, "://", "://ci:hush-hush@", 1) + "?temp_url_sig=hush-hush"
		for _, path := range []string{"/instance_info/image_source", "/driver_info/deploy_kernel", "/description"} {
			r.set(name, path, strconv.Quote(private))
		}
		r.move(name, "active", "", "active", `"description":"http://ci:hush-hush@`)
		var backup strings.Builder
		_, err := r.c.store.Backup(&backup)
		require.NoError(t, err)
		assert.Contains(t, backup.String(), "baremetal.node.provision_set")
		assert.Zero(t, strings.Count(backup.String(), "hush-hush"), "the backup holds the secret")
		assert.Positive(t, r.c.cfg.Direct.Cache.Stats().Sent, "the agent got the image from the conductor")
	})
}
