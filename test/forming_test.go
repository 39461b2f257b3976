// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/testwait"
	"ferrite/internal/text/textfile"
)

// formed is the output of "ferrite cluster init" for loopback hosts, moved to free ports.
type formed struct {
	t         *testing.T
	dir       string
	net       string // the first three parts of its addresses, with the dot
	api, raft int
}

func initCluster(t *testing.T, network, hosts string, args ...string) *formed {
	t.Helper()
	f := &formed{t: t, dir: filepath.Join(t.TempDir(), "my cluster"), net: network, api: freePort(t, "tcp"), raft: freePort(t, "tcp")}
	p := run(t, append([]string{"cluster", "init", "--hosts", network + hosts, "--out", f.dir}, args...)...)
	require.Zero(t, p.exit())
	free := strings.NewReplacer(":6385", fmt.Sprint(":", f.api), ":7946", fmt.Sprint(":", freePort(t, "tcp")), ":7949", ":0", ":4222", ":0")
	files, err := filepath.Glob(filepath.Join(f.dir, "*", "ferrite.yaml"))
	require.NoError(t, err)
	for i, file := range append(files, filepath.Join(f.dir, "admin.env")) {
		b, err := os.ReadFile(file)
		require.NoError(t, err)
		text := free.Replace(string(b))
		if i < len(files) {
			text += fmt.Sprintf("raft_listen: %s\nremote_listen: %s\ngossip_profile: mid\n", f.at(i+1, f.raft), f.at(i+1, 0))
		}
		require.NoError(t, os.WriteFile(file, []byte(text), 0o600))
	}
	return f
}

func (f *formed) at(host, port int) string { return fmt.Sprintf("%s%d:%d", f.net, host, port) }

func (f *formed) serve(name string, args ...string) *process {
	return run(f.t, append([]string{"serve", "--config", filepath.Join(f.dir, name, "ferrite.yaml")}, args...)...)
}

// await repeats a shell command as the admin until it succeeds and prints want.
func (f *formed) await(want, command string) string {
	f.t.Helper()
	var out []byte
	var err error
	if !testwait.Poll(2*patience, func() bool {
		sh := exec.Command("sh", "-c", `ferrite() { "$0" "$@"; }; . ./admin.env; `+command, binary)
		sh.Dir = f.dir
		out, err = sh.CombinedOutput()
		return err == nil && strings.Contains(string(out), want)
	}) {
		f.t.Fatalf("%s: wanted %q, found %v\n%s", command, want, err, out)
	}
	return string(out)
}

// certificate is what a port presents; nil = no handshake.
func (f *formed) certificate(host, port int) *x509.Certificate {
	roots, err := textfile.Roots(filepath.Join(f.dir, "ca.pem"))
	require.NoError(f.t, err)
	c, err := tls.Dial("tcp", f.at(host, port), &tls.Config{RootCAs: roots})
	if err != nil {
		return nil
	}
	defer c.Close()
	return c.ConnectionState().PeerCertificates[0]
}

const threeVoters = "any 1 of the voters c1, c2 and c3"

// A lone conductor becomes one of three, which outlive their first certificates and the loss of the first address.
func TestClusterInit(t *testing.T) {
	t.Parallel()
	lone := newSite(t)
	code, _ := lone.call("POST", "/v1/nodes", map[string]any{"name": "older", "driver": "fake-hardware"})
	require.Equal(t, http.StatusCreated, code)
	code, _ = lone.call("POST", "/v1/x/cluster/tokens", nil)
	assert.Equal(t, http.StatusConflict, code, "tokens need allow_join")
	lone.p.kill()
	password := filepath.Join(t.TempDir(), "password")
	require.NoError(t, os.WriteFile(password, []byte("it's $HOME, \"here\"\r\n"), 0o600))

	f := initCluster(t, "127.35.1.", "[1-3]", "--password-file", password, "--cluster-key-file", filepath.Join(lone.dir, "cluster.key"))
	const short = "--tls-cert-lifetime=15s"
	first := f.serve("c1", short, "--data-dir", lone.dir)
	f.await("leader", "ferrite cluster members")
	f.serve("c2", short)
	f.serve("c3", short)
	f.await(threeVoters, "ferrite cluster members")
	f.await("older", "unset FERRITE_API FERRITE_API_CA; FERRITE_CONFIG=c3/ferrite.yaml ferrite node list")

	var old *x509.Certificate
	testwait.Until(t, "a certificate", func() bool { old = f.certificate(2, f.raft); return old != nil })
	testwait.Until(t, "its expiry", func() bool { return time.Now().After(old.NotAfter) })
	for _, port := range []int{f.raft, f.api} {
		testwait.Until(t, "a renewed certificate", func() bool { return f.certificate(2, port) != nil })
	}
	first.kill()
	f.await("older", "ferrite node power on older --wait")
	f.await("no further voter while c1 is missing", "ferrite doctor --no-probe --config c2/ferrite.yaml; true")
	f.serve("c1", "--data-dir", lone.dir)
	f.await(threeVoters, "ferrite cluster members")
}

func TestJoinByToken(t *testing.T) { // A4
	t.Parallel()
	f := initCluster(t, "127.35.2.", "1")
	first := f.serve("c1", "--enabled-hardware-types", "fake-hardware") // the newcomers inherit this
	invite := func() []string {
		return strings.Fields(f.await("ferrite serve --join https://", "ferrite cluster token 2>/dev/null"))[1:]
	}
	start := func(command []string, name, host string) *process {
		return run(t, slices.Concat(command, []string{"--name", name, "--advertise-address", f.net + host, "--data-dir", filepath.Join(f.dir, "data"+host)})...)
	}
	refused := func(p *process, want string) {
		t.Helper()
		assert.Equal(t, 1, p.exit())
		assert.Contains(t, p.out.String(), want)
	}
	revoked := invite()
	f.await("revoked", "ferrite cluster token --revoke")
	refused(start(revoked, "c2", "2"), "was revoked")
	f.await("sign in", "! FERRITE_API_USER= ferrite cluster token")
	f.await("from 1s to 24h", "! ferrite cluster token --ttl 25h")

	two, three := invite(), invite()
	refused(start(two, "c1", "2"), "choose another --name")
	refused(start(two, "c4", "1"), "clashes with the running conductor c1")
	second := start(two, "c2", "2")
	f.await("c2", "ferrite cluster wait c2 --timeout 10s")
	third := start(three, "c3", "3")
	f.await(threeVoters, "ferrite cluster members")
	refused(start(two, "c4", "4"), "already used by c2")
	f.await("c3", "ferrite cluster wait c3 --timeout 10s")
	assert.Regexp(t, `enabled_hardware_types\W+fake-hardware\s`, f.await("enabled_hardware_types", "ferrite config show --data-dir data3"))

	// Without the sponsor, one restarts with its spent token and one with its data folder alone.
	for _, p := range []*process{first, second, third} {
		p.kill()
		assert.NotContains(t, p.out.String(), strings.Split(two[4], ".")[2])
	}
	f.await("is in order", "ferrite verify data3")
	start(two, "c2", "2")
	run(t, "serve", "--data-dir", filepath.Join(f.dir, "data3"))
	f.await("https://"+f.at(3, f.api), "ferrite cluster token --api https://"+f.at(3, f.api))
	assert.NotContains(t, f.await("join_token", "ferrite config show --data-dir data2 --token "+two[4]), two[4])
}
