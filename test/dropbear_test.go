// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"crypto/rand"
	"fmt"
	"math"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"golang.org/x/crypto/bcrypt"

	"ferrite/internal/host/launch"
	"ferrite/internal/host/launch/launchtest"
	"ferrite/internal/testkit/testwait"
)

// startDropbear serves a console that answers in capitals until it reads "quit". It returns its new host key.
// Its one account exists only through nss_wrapper.
func startDropbear(t *testing.T, port int, keyType, password string) (_ *launch.Process, hostKey string) {
	dir := t.TempDir()
	hash, err := bcrypt.GenerateFromPassword([]byte(password), bcrypt.MinCost)
	require.NoError(t, err)
	account := fmt.Appendf(nil, "bmcuser:%s:%d:%d::%s:/bin/sh\n", hash, os.Getuid(), os.Getgid(), dir)
	require.NoError(t, os.WriteFile(filepath.Join(dir, "passwd"), account, 0o600))

	key := filepath.Join(dir, "key")
	made, err := exec.Command("dropbearkey", "-t", keyType, "-f", key).CombinedOutput()
	require.NoError(t, err, "if it is missing: apt-get install dropbear-bin libnss-wrapper")

	cmd := exec.Command("/usr/sbin/dropbear", "-F", "-E", "-j", "-k", "-r", key, "-P", filepath.Join(dir, "pid"),
		"-p", fmt.Sprintf("127.0.0.1:%d", port), "-c", `sed -u '/quit/q; s/.*/\U&/'`)
	cmd.Env = []string{"LD_PRELOAD=libnss_wrapper.so", "NSS_WRAPPER_PASSWD=" + dir + "/passwd", "NSS_WRAPPER_GROUP=/etc/group"}
	cmd.WaitDelay = time.Second // an open session outlives the server, and holds its output
	p := launchtest.Start(t, "dropbear", cmd, math.MaxInt)
	testwait.Until(t, "dropbear to listen", func() bool { return strings.Contains(p.String(), "Not backgrounding") })
	return p, string(regexp.MustCompile(`SHA256:\S+`).Find(made))
}

// redfishWithConsole returns the URL of a BMC that publishes a console's port.
func redfishWithConsole(t *testing.T, port int) string {
	tree := map[string]string{
		"/redfish/v1":         `{"RedfishVersion":"1.17.0","Systems":{"@odata.id":"/redfish/v1/Systems"}}`,
		"/redfish/v1/Systems": `{"Members":[{"@odata.id":"/redfish/v1/Systems/1"}]}`,
		"/redfish/v1/Systems/1": fmt.Sprintf(
			`{"PowerState":"On","SerialConsole":{"SSH":{"ServiceEnabled":true,"Port":%d,"SharedWithManagerCLI":false}}}`, port),
	}
	web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprint(w, tree[strings.TrimSuffix(r.URL.Path, "/")])
	}))
	t.Cleanup(web.Close)
	return web.URL
}

// N4, S23: OpenBMC's SSH server, through a takeover and a change of its host key.
func TestDropbear(t *testing.T) {
	t.Parallel()
	port, password := freePort(t, "tcp"), rand.Text()
	server, _ := startDropbear(t, port, "ed25519", password) // 2022.83 offers RSA without such a key
	y := newEnsemble(t, 3, "--enabled-console-interfaces", "no-console,redfish-ssh")
	received := y.listen()

	info := map[string]any{"redfish_address": redfishWithConsole(t, port), "redfish_username": "bmcuser", "redfish_password": password}
	y.must(http.StatusCreated, "POST", "/v1/nodes",
		map[string]any{"name": "n1", "driver": "redfish", "console_interface": "redfish-ssh", "driver_info": info})
	y.must(http.StatusAccepted, "PUT", "/v1/nodes/n1/states/console", map[string]any{"enabled": true})
	uuid, _ := y.await("n1", map[string]any{"console_enabled": true})["uuid"].(string)

	name := y.must(http.StatusOK, "GET", "/v1/x/nodes/n1/console", nil)["conductor"]
	owner := y.all[slices.IndexFunc(y.all, func(s *site) bool { return s.name() == name })]
	api := y.others(owner)[0].api
	converse := func(word string) {
		testwait.Within(t, recovery, "the answer to "+word, func() bool {
			command(t, "console", "n1", "--send", word, "--yes", "--api", api) // the line may be down
			time.Sleep(500 * time.Millisecond)
			log, _ := command(t, "console", "n1", "--log", "--api", api)
			return strings.Contains(log, strings.ToUpper(word))
		})
	}
	converse("before")

	owner.p.kill()
	testwait.Until(t, "console_restore", func() bool { return slices.Contains(received.events(uuid), "node.console_restore.end") })
	require.Contains(t, received.events(uuid), "node.console_restore.start")
	converse("after")

	server.Signal(syscall.SIGTERM) // its sessions are processes of their own
	command(t, "console", "n1", "--send", "quit", "--yes", "--api", api)
	testwait.Until(t, "dropbear to end", func() bool { return !server.Runs() })
	server, hostKey := startDropbear(t, port, "ecdsa", password)
	testwait.Until(t, "the advice", func() bool {
		_, doc, _ := y.ask("GET", "/v1/nodes/n1", nil)
		return strings.Contains(fmt.Sprint(doc["last_error"]), "ferrite node accept n1 --host-key "+hostKey)
	})
	require.NotContains(t, server.String(), "Password auth")

	must(t, "accepted", "node", "accept", "n1", "--host-key", hostKey, "--api", api)
	converse("again")
	require.Contains(t, server.String(), "Password auth succeeded")
}
