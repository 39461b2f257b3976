// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/client"
	"ferrite/internal/host/launch"
	"ferrite/internal/testkit/testwait"
)

const patience = 3 * time.Minute

// demo is "ferrite demo" with three conductors.
type demo struct {
	api   *client.Client
	urls  []string
	pids  []int
	image client.Image
	sim   string // the address of the simulator's control API
}

func freeAddress(t *testing.T) string {
	address, err := launch.Address("127.0.0.1")
	require.NoError(t, err)
	return address
}

func startDemo(t *testing.T) *demo {
	if os.Getenv("PROVIDER_HOME") == "" {
		t.Skip(`"make opentofu" runs this test`)
	}
	log, err := os.Create(filepath.Join(t.TempDir(), "demo.log"))
	require.NoError(t, err)
	defer log.Close()

	d := &demo{sim: freeAddress(t)}
	c := exec.Command(os.Getenv("FERRITE_BIN"), "demo", "--conductors", "3", "--bmcs", "32", "--for", "20m",
		"--api-listen", "127.0.0.1:0", "--nats-listen", "127.0.0.1:0", "--sim-listen", "0.0.0.0:0", "--sim-control", d.sim)
	c.Stdout, c.Stderr = log, log
	require.NoError(t, c.Start())
	var printed []byte
	t.Cleanup(func() {
		c.Process.Signal(os.Interrupt)
		if err := c.Wait(); err != nil {
			t.Logf("the demo has ended with %v:\n%s", err, printed)
		}
	})
	testwait.Within(t, patience, "the demo is ready", func() bool {
		printed, _ = os.ReadFile(log.Name())
		return bytes.Contains(printed, []byte("Try, in another terminal"))
	})

	for _, row := range regexp.MustCompile(`(http://\S+) +nats://\S+ +process (\d+)`).FindAllSubmatch(printed, -1) {
		pid, _ := strconv.Atoi(string(row[2]))
		d.urls = append(d.urls, string(row[1]))
		d.pids = append(d.pids, pid)
	}
	require.Len(t, d.urls, 3, "%s", printed)
	d.api = client.New(d.urls[1], client.WithExtensions(), client.WithRetry(20, time.Second))
	list, err := d.api.Images(t.Context())
	require.NoError(t, err)
	d.image = list.Images[0].Image
	return d
}

func (d *demo) nodes(t *testing.T, selector string) []*client.Node {
	found, err := d.api.ListNodes(t.Context(), client.Query{Detail: true, Filter: map[string]string{"selector": selector}})
	require.NoError(t, err)
	return found
}

func (d *demo) allocations(t *testing.T) []*client.Allocation {
	all, err := d.api.Allocations(t.Context())
	require.NoError(t, err)
	return all
}

// ferrite runs a command as a colleague would.
func (d *demo) ferrite(t *testing.T, args ...string) {
	out, err := exec.Command(os.Getenv("FERRITE_BIN"), append(args, "--api", d.urls[1])...).CombinedOutput()
	if err != nil {
		t.Errorf("%v: %v\n%s", args, err, out)
	}
}

// proxy leads to a random conductor. It calls before with each request, and then loses the answer if that is true.
func (d *demo) proxy(t *testing.T, before func(*http.Request) (lose bool)) string {
	var failures atomic.Int64
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		target, _ := url.Parse(d.urls[rand.IntN(len(d.urls))])
		p := httputil.NewSingleHostReverseProxy(target)
		if before(r) {
			p.ModifyResponse = func(*http.Response) error { return errors.New("lost") }
		}
		p.ErrorHandler = func(w http.ResponseWriter, _ *http.Request, _ error) {
			if failures.Add(1)%2 == 0 {
				panic(http.ErrAbortHandler)
			}
			w.WriteHeader(http.StatusGatewayTimeout)
		}
		p.ServeHTTP(w, r)
	}))
	t.Cleanup(server.Close)
	return server.URL
}

// folder is one user's configuration and state.
type folder struct {
	t        *testing.T
	dir, api string
}

func newFolder(t *testing.T, api, config string) *folder {
	f := &folder{t: t, dir: t.TempDir(), api: api}
	f.write(config)
	f.run(0, "init")
	return f
}

func (f *folder) write(config string) {
	head := fmt.Sprintf(`
		terraform {
		  required_providers { ferrite = { source = "localhost/ferrite/ferrite" } }
		}
		provider "ferrite" { api = %q }
		`, f.api)
	if strings.Contains(config, "required_providers") {
		head = ""
	}
	require.NoError(f.t, os.WriteFile(filepath.Join(f.dir, "main.tf"), []byte(head+config), 0o600))
}

// start runs OpenTofu in a process group of its own, as a shell does.
func (f *folder) start(args ...string) (*exec.Cmd, *bytes.Buffer) {
	c, out := exec.CommandContext(f.t.Context(), "tofu", args...), new(bytes.Buffer)
	c.Dir, c.Stdout, c.Stderr = f.dir, out, out
	c.Env = []string{"HOME=" + os.Getenv("PROVIDER_HOME"), "TF_CLI_ARGS=-no-color", "FERRITE_API=" + f.api}
	c.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	c.Cancel = func() error { return syscall.Kill(-c.Process.Pid, syscall.SIGKILL) }
	require.NoError(f.t, c.Start())
	return c, out
}

func (f *folder) run(status int, args ...string) string {
	f.t.Helper()
	c, out := f.start(args...)
	c.Wait()
	require.Equal(f.t, status, c.ProcessState.ExitCode(), "tofu %v:\n%s", args, out)
	return out.String()
}

func (f *folder) apply()   { f.run(0, "apply", "-auto-approve") }
func (f *folder) destroy() { f.run(0, "destroy", "-auto-approve") }
func (f *folder) plansNothing() {
	require.NotContains(f.t, f.run(0, "plan", "-detailed-exitcode"), "Warning")
}
func (f *folder) changes() string { return f.run(2, "plan", "-detailed-exitcode") }

// failures runs a command that fails, and returns the code for each address.
func (f *folder) failures(args ...string) map[string]string {
	codes := map[string]string{}
	for line := range bytes.Lines([]byte(f.run(1, append(args, "-auto-approve", "-json")...))) {
		var message struct {
			Diagnostic struct{ Severity, Summary, Detail, Address string }
		}
		require.NoError(f.t, json.Unmarshal(line, &message), "%s", line)
		if d := message.Diagnostic; d.Severity == "error" {
			f.t.Log(d)
			codes[d.Address] = d.Summary
		}
	}
	return codes
}

func isCheck(r *http.Request) bool { return strings.HasSuffix(r.URL.Path, "/check/deploy") }

// with adds arguments to the resource web, and replaces those that it has.
func with(arguments ...string) string {
	config := web
	for _, argument := range arguments {
		name, _, _ := strings.Cut(argument, " ")
		config = regexp.MustCompile(`(?m)^\s+`+name+` += .*$`).ReplaceAllString(config, "")
		config = strings.Replace(config, "{", "{\n"+argument+"\n", 1)
	}
	return config
}

// sharedState begins a file whose state outlives its working folder.
func sharedState(t *testing.T, name string) string {
	return fmt.Sprintf(`
		terraform {
		  required_providers { ferrite = { source = "localhost/ferrite/ferrite" } }
		  backend "local" { path = %q }
		}
		provider "ferrite" { state_name = %q }
		`, filepath.Join(t.TempDir(), "state"), name)
}

func (d *demo) await(t *testing.T, selector string, count int) {
	testwait.Within(t, patience, selector, func() bool { return len(d.nodes(t, selector)) == count })
}
