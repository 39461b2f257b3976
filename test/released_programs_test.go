// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"encoding/json"
	"fmt"
	"maps"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/crypto/bcrypt"

	"ferrite/internal/testkit/testwait"
)

// The folder "desk" has the receipts of 0.7.0. Its clock was 50 years ahead, so they have not expired.
func TestReleasedReceiptsAnswerARepeat(t *testing.T) { // L1, R6
	t.Parallel()
	data := releasedData(t, "0.7.0")
	text, err := os.ReadFile(filepath.Join(data, "notes.json"))
	require.NoError(t, err)
	var notes struct{ Receipts [][2][]any } // login, key, method, path and body; status, header and location
	require.NoError(t, json.Unmarshal(text, &notes))
	require.Len(t, notes.Receipts, 8)

	hash, err := bcrypt.GenerateFromPassword([]byte("pw-4711"), bcrypt.MinCost)
	require.NoError(t, err)
	users := filepath.Join(data, "users")
	require.NoError(t, os.WriteFile(users, fmt.Appendf(nil, "admin:%s\nbob:%s\n", hash, unusedHash), 0o600))
	s := openInPlace(t, filepath.Join(data, "desk"), "--auth-strategy", "http_basic", "--htpasswd-file", users)

	for _, receipt := range notes.Receipts {
		request, answer := receipt[0], receipt[1]
		login, key, method, path, body := request[0].(string), request[1].(string), request[2].(string), request[3].(string), request[4].(string)
		q, err := http.NewRequest(method, s.api+path, strings.NewReader(body))
		require.NoError(t, err)
		user, password, _ := strings.Cut(login, ":")
		q.SetBasicAuth(user, password)
		q.Header.Set("X-OpenStack-Ironic-API-Version", "latest")
		q.Header.Set("Content-Type", "application/json")
		q.Header.Set("Ferrite-Extensions", "1")
		q.Header.Set("Idempotency-Key", key)

		r, err := http.DefaultClient.Do(q)
		require.NoError(t, err)
		require.NoError(t, r.Body.Close())
		location := strings.TrimPrefix(r.Header.Get("Location"), s.api)
		got := []any{float64(r.StatusCode), r.Header.Get("Ferrite-Idempotency"), location}
		assert.Equal(t, answer[:3], got, key)
	}
}

// The folder "hall" has what 0.7.0 brought besides: nodes of driver programs, Nova's backlog, and the authors of holds.
func TestReleasedDriversAndBacklogWork(t *testing.T) { // L1
	t.Parallel()
	data, nova := releasedData(t, "0.7.0"), newOpenStack(t)
	for _, program := range []string{"pdu", "outlet"} {
		require.NoError(t, os.Chmod(filepath.Join(data, "drivers", program), 0o700))
	}
	rabbit := filepath.Join(data, "rabbit.conf")
	require.NoError(t, os.WriteFile(rabbit, fmt.Appendf(nil, absentRabbit, freePort(t, "tcp")), 0o600))

	s := openInPlace(t, filepath.Join(data, "hall"), nova.flags("--cluster-key-file", filepath.Join(data, "hall.key"),
		"--config", filepath.Join(data, "hall-etc", "ironic.conf"), "--config", rabbit, "--prefer-real-interfaces=false",
		"--auth-strategy", "noauth", "--sensor-data-send-sensor-data", "--drivers-dir", filepath.Join(data, "drivers"),
		"--enabled-hardware-types", "ipmi,redfish,fake-hardware,pdu,outlet")...)
	same(t, "0.7.0-hall.json", func() map[string]any {
		all := s.whole()
		all["allocations"] = unlinked(s.expect(http.StatusOK, "GET", "/v1/allocations", nil)["allocations"])
		return all
	})

	listed := must(t, "one-author", "node", "list", "--select", "maintenance_reason=flashing", "--api", s.api)
	assert.NotContains(t, listed, "two-authors")

	for name, tag := range map[string]string{"nova1": "POWER_OFF", "nova2": "POWER_ON"} {
		update := fmt.Sprint(s.node(name)["instance_uuid"], " ", tag)
		testwait.Until(t, "Nova to hear of "+name, func() bool {
			nova.mu.Lock()
			defer nova.mu.Unlock()
			return slices.Contains(nova.told, update)
		})
	}

	device := newOutlets(t)
	for name, outlet := range map[string]string{"by-pdu": "/bmcs/1", "by-outlet": "/bmcs/10"} {
		code, doc := s.call("PATCH", "/v1/nodes/"+name, []map[string]any{{"op": "replace", "path": "/driver_info/plugin_port", "value": device.port}})
		require.Equal(t, http.StatusOK, code, doc)
		s.switched(name, "power on")
		assert.Equal(t, "on", device.state(outlet)["power"], name)
	}
	assert.Equal(t, `pdu "secret" ü`, device.state("/bmcs/10")["password"], "it was sealed before a rotation of the key")

	// Only this conductor has the metrics of RabbitMQ and of driver programs. Those of BMCs need a request.
	s.expect(http.StatusCreated, "POST", "/v1/nodes", map[string]any{"name": "m1", "driver": "ipmi", "driver_info": newFarm(t, 1).driverInfo(0)})
	s.power("m1", "power on")
	s.measures("/metrics")
}

// The folder "yard" has what 0.8.0 brought: the problem of a console, a taken address, and a machine with two outlets. Of that release's
// data, only this folder, its backup and the program "strip" are kept, because the rest is like that of 0.7.0.
func TestReleasedFolderOfVersion6OpensAndRises(t *testing.T) { // L1
	t.Parallel()
	data := releasedData(t, "0.8.0")
	folder, key := filepath.Join(data, "yard"), filepath.Join(data, "yard.key")
	require.NoError(t, os.Chmod(filepath.Join(data, "drivers", "strip"), 0o700))
	must(t, "is in order", "verify", filepath.Join(data, "yard.backup"), "--cluster-key-file", key)

	s := openInPlace(t, folder, "--cluster-key-file", key, "--prefer-real-interfaces=false", "--auth-strategy", "noauth",
		"--drivers-dir", filepath.Join(data, "drivers"), "--enabled-hardware-types", "ipmi,redfish,fake-hardware,strip")
	same(t, "0.8.0-yard.json", s.whole)
	assert.Contains(t, fmt.Sprint(s.expect(http.StatusOK, "GET", "/v1/x/problems", nil)), "ticket 4712")
	assert.Contains(t, folderFormat(t, folder), `{"format":7}`)
	if s.bin != "" {
		return // the release has only recorded its answers
	}

	must(t, "The cluster version is now 9", "cluster", "raise-version", "--yes", "--api", s.api)
	device := newOutlets(t)
	code, doc := s.call("PATCH", "/v1/nodes/two-supplies", []map[string]any{{"op": "replace", "path": "/driver_info/plugin_port", "value": device.port}})
	require.Equal(t, http.StatusOK, code, doc)
	s.switched("two-supplies", "power on")
	assert.Equal(t, "on", device.state("/bmcs/12")["power"])
	assert.Equal(t, "on", device.state("/bmcs/13")["power"])

	s.ends()
	assert.Contains(t, folderFormat(t, folder), `{"format":8}`)
	must(t, "is in order", "verify", folder)
}

// The folder "dock" has what 0.9.0 brought: changed passwords of BMCs, many reasons for maintenance, and systems that a rebuild has moved.
func TestReleasedFolderOfVersion7OpensAndRises(t *testing.T) { // L1
	t.Parallel()
	data := releasedData(t, "0.9.0")
	folder, key := filepath.Join(data, "dock"), filepath.Join(data, "dock.key")
	must(t, "is in order", "verify", filepath.Join(data, "dock.backup"), "--cluster-key-file", key)

	s := openInPlace(t, folder, "--cluster-key-file", key, "--prefer-real-interfaces=false", "--auth-strategy", "noauth",
		"--automated-clean=false", "--deploy-callback-timeout", "438000h")
	same(t, "0.9.0-dock.json", func() map[string]any {
		atRest := map[string]any{}
		for _, name := range []string{"pw-ipmi", "pw-redfish", "pw-garbled", "sixteen", "card", "host", "moved", "doubted"} {
			n := s.node(name)
			for _, links := range []string{"links", "ports", "portgroups", "states", "volume"} {
				delete(n, links) // they name the conductor's port
			}
			atRest[name] = n
		}
		return atRest
	})
	assert.Contains(t, folderFormat(t, folder), `{"format":7}`)
	if s.bin != "" {
		return // the release has only recorded its answers
	}

	must(t, "The cluster version is now 9", "cluster", "raise-version", "--yes", "--api", s.api)
	dockKeepsItsOpenWork(t, s, key)
	s.p.kill()
	assert.Contains(t, folderFormat(t, folder), `{"format":8}`)
	must(t, "is in order", "verify", folder)
}

func dockKeepsItsOpenWork(t *testing.T, s *site, key string) {
	for _, name := range []string{"pw-sent", "pw-waits"} {
		assert.Subset(t, s.node(name)["driver_internal_info"], map[string]any{"bmc_login_change": "running"}, name)
	}
	assert.Contains(t, fmt.Sprint(s.node("moving")["driver_internal_info"]), "former_root_device:map[serial:moving-ROOT]")

	const job = "70b00000-0000-4000-8000-0000000000"
	for id, counts := range map[string]map[string]any{"10": {"pending": 1.}, "11": {"pending": 1.}, "12": {"total": 66., "succeeded": 2., "pending": 0.}} {
		assert.Subset(t, s.expect(http.StatusOK, "GET", "/v1/x/bulk/"+job+id, nil)["counts"], counts, id)
	}
	must(t, "", "job", "cancel", job+"11", "--api", s.api)
	must(t, "", "job", "retry", job+"11", "--yes", "--api", s.api)
	s.await("ticket2", map[string]any{"maintenance_reason": "DIMM, ticket 1"})

	backup := filepath.Join(t.TempDir(), "backup")
	must(t, "", "backup", backup, "--api", s.api)
	nodes := nodesOfBackup(t, backup, key)
	assert.True(t, nodes["card"].OffWithParent)
	assert.False(t, nodes["spare-card"].OffWithParent)
}

// A site can recover its BMCs' passwords only as long as its key gives the same ones.
func TestReleasedKeyGivesTheSamePasswords(t *testing.T) {
	t.Parallel()
	key := filepath.Join(t.TempDir(), "key")
	require.NoError(t, os.WriteFile(key, []byte("cSMgtU7nTTlhDYU82QudRo7FmXS97ejy84KQ09XHnZ0=\n"), 0o600))

	out := must(t, "key: 1f79ecca9a76", "bmc", "password", "pw-ipmi,pw-redfish", "--key-file", key)
	assert.Contains(t, out, "pw-ipmi,Tf9jd0-AL2rh3HC\npw-redfish,Hq5VL3-pR3wh7SW\n")
}

// outlets is the device behind the released driver programs. Each outlet is off at first, and keeps what is written to it.
type outlets struct {
	port string

	mu      sync.Mutex
	written map[string]map[string]any // by path, with the password of the writer
}

func newOutlets(t *testing.T) *outlets {
	o := &outlets{written: map[string]map[string]any{}}
	server := httptest.NewServer(o)
	t.Cleanup(server.Close)
	_, o.port, _ = net.SplitHostPort(server.Listener.Addr().String())
	return o
}

func (o *outlets) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	state := o.state(r.URL.Path)
	if r.Method == http.MethodPut {
		_ = json.NewDecoder(r.Body).Decode(&state)
		_, state["password"], _ = r.BasicAuth()

		o.mu.Lock()
		o.written[r.URL.Path] = state
		o.mu.Unlock()
	}
	_ = json.NewEncoder(w).Encode(state)
}

func (o *outlets) state(path string) map[string]any {
	o.mu.Lock()
	defer o.mu.Unlock()
	state := map[string]any{"power": "off", "device": "disk", "persistent": true}
	maps.Copy(state, o.written[path])
	return state
}
