// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package openstack

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/internal/diskimage"
	"ferrite/internal/host/launch"
	"ferrite/internal/testkit/testwait"
)

// The services, as testdata/cloud.sh starts them.
const (
	keystone  = "http://127.0.0.1:22000/v3"
	glance    = "http://127.0.0.1:22001/v2"
	placement = "http://127.0.0.1:22002"
	nova      = "http://127.0.0.1:22003/v2.1"
	neutron   = "http://127.0.0.1:22004/v2.0"
	cinder    = "http://127.0.0.1:22006/v3"
	ironic    = "http://127.0.0.1:22012"
	broker    = "rabbit://guest:guest@127.0.0.1:22009/"

	apiAddress  = "127.0.0.1:22005" // the bare metal service of the catalog
	bootAddress = "127.0.0.1:22014"
	bareMetal   = "http://" + apiAddress + "/v1"
)

// patience ends a wait that has failed; it is not a timing assertion.
const patience = 5 * time.Minute

type object = map[string]any

// cloud is a running cloud with the objects that all servers share.
type cloud struct {
	dir    string // settings and logs of this run
	folder string // those of cloud.sh
	run    int    // distinguishes names and MAC addresses from those of earlier runs in the same cloud

	system, admin, demo user
	networks            map[string]string // IDs by name
	kernel, ramdisk     image
	first, second       image // disk images
	conductors          []*conductor
}

// newCloud starts the cloud, unless OPENSTACK_CLOUD names one that runs.
func newCloud(t *testing.T) *cloud {
	t.Helper()
	dir, err := os.MkdirTemp("", "ferrite-openstack")
	require.NoError(t, err)
	t.Cleanup(func() {
		if t.Failed() {
			t.Log("settings and logs are kept in", dir)
			return
		}
		require.NoError(t, os.RemoveAll(dir))
	})
	c := &cloud{dir: dir, folder: os.Getenv("OPENSTACK_CLOUD"), run: 1 + rand.IntN(250), networks: map[string]string{}}
	if c.folder == "" {
		c.folder = filepath.Join(dir, "cloud")
		c.start(t)
	}
	require.FileExists(t, filepath.Join(c.folder, "ready"), "testdata/cloud.sh must run in that folder")
	c.system, c.admin, c.demo = signIn(t, "admin", ""), signIn(t, "admin", "admin"), signIn(t, "demo", "demo")
	var all struct{ Networks []struct{ ID, Name string } }
	c.admin.call(t, "GET", neutron+"/networks", nil, &all)
	for _, n := range all.Networks {
		c.networks[n.Name] = n.ID
	}
	c.kernel, c.ramdisk = c.admin.upload(t, "aki", 4<<10), c.admin.upload(t, "ari", 8<<10)
	c.first, c.second = c.demo.upload(t, "raw", 1<<20), c.demo.upload(t, "raw", 2<<20)
	return c
}

// start runs cloud.sh, which ends when its input is closed: by the cleanup, or by the death of this process.
func (c *cloud) start(t *testing.T) {
	t.Helper()
	script := exec.Command("testdata/cloud.sh", c.folder)
	script.Stdout, script.Stderr = t.Output(), t.Output()
	input, err := script.StdinPipe()
	require.NoError(t, err)
	require.NoError(t, script.Start())
	ended := make(chan struct{})
	go func() { _ = script.Wait(); close(ended) }()
	t.Cleanup(func() { _ = input.Close(); <-ended })
	testwait.Within(t, 3*patience, "the cloud to start", func() bool {
		select {
		case <-ended:
			t.Fatal("the cloud did not start:", script.ProcessState)
		default:
		}
		_, err := os.Stat(filepath.Join(c.folder, "ready"))
		return err == nil
	})
}

// await repeats a check until it returns nil, and fails with its last error. The pause leaves the CPU to the services.
func await(t *testing.T, check func() error) {
	t.Helper()
	var err error
	if !testwait.Poll(patience, func() bool {
		if err = check(); err != nil {
			time.Sleep(time.Second)
		}
		return err == nil
	}) {
		t.Fatalf("after %s: %v", patience, err)
	}
}

// unless returns an error with the message if ok is false.
func unless(ok bool, format string, args ...any) error {
	if ok {
		return nil
	}
	return fmt.Errorf(format, args...)
}

// user is a token and its project.
type user struct{ token, project string }

// signIn gets a token for a project, or for the system if project is empty.
func signIn(t *testing.T, name, project string) user {
	t.Helper()
	domain := object{"id": "default"}
	scope := object{"project": object{"name": project, "domain": domain}}
	if project == "" {
		scope = object{"system": object{"all": true}}
	}
	login := object{"methods": []string{"password"}, "password": object{"user": object{"name": name, "domain": domain, "password": "secret"}}}
	var answer struct {
		Token struct{ Project struct{ ID string } }
	}
	header, err := user{}.send("POST", keystone+"/auth/tokens", object{"auth": object{"identity": login, "scope": scope}}, &answer)
	require.NoError(t, err)
	return user{header.Get("X-Subject-Token"), answer.Token.Project.ID}
}

var (
	errNotFound = errors.New("not found")
	web         = &http.Client{Timeout: patience, Transport: &http.Transport{DisableKeepAlives: true}}
)

// send makes one request to any of the services. A body of bytes is sent as it is, all others as JSON.
func (u user) send(method, url string, body, answer any) (http.Header, error) {
	data, raw := body.([]byte)
	kind := "application/octet-stream"
	if !raw && body != nil {
		var err error
		if data, err = json.Marshal(body); err != nil {
			return nil, err
		}
		kind = "application/json"
	}
	q, err := http.NewRequest(method, url, bytes.NewReader(data))
	if err != nil {
		return nil, err
	}
	if body != nil {
		q.Header.Set("Content-Type", kind)
	}
	q.Header.Set("Accept", "application/json")
	q.Header.Set("X-Auth-Token", u.token)
	q.Header.Set("X-OpenStack-Nova-API-Version", "2.79")
	q.Header.Set("X-OpenStack-Ironic-API-Version", "1.80")
	if version := map[string]string{"22002": "placement 1.17", "22006": "volume 3.27"}[q.URL.Port()]; version != "" {
		q.Header.Set("OpenStack-API-Version", version)
	}
	r, err := web.Do(q)
	if err != nil {
		return nil, err
	}
	defer r.Body.Close()
	switch data, err = io.ReadAll(r.Body); {
	case r.StatusCode == http.StatusNotFound:
		err = fmt.Errorf("%s %s: %w: %s", method, url, errNotFound, data)
	case r.StatusCode >= http.StatusMultipleChoices:
		err = fmt.Errorf("%s %s: %s: %s", method, url, r.Status, data)
	case err == nil && answer != nil:
		err = json.Unmarshal(data, answer)
	}
	return r.Header, err
}

func (u user) get(url string, answer any) error {
	_, err := u.send("GET", url, nil, answer)
	return err
}

// call is send for a request that must succeed.
func (u user) call(t *testing.T, method, url string, body, answer any) {
	t.Helper()
	_, err := u.send(method, url, body, answer)
	require.NoError(t, err)
}

// create posts {kind: fields} to the collection of that kind, and returns the new ID.
func (u user) create(t *testing.T, service, kind string, fields object) string {
	t.Helper()
	var answer map[string]struct{ ID string }
	u.call(t, "POST", service+"/"+kind+"s", object{kind: fields}, &answer)
	return answer[kind].ID
}

// image is an image in Glance.
type image struct {
	ID   string
	Size int64
	sum  string // as the simulated disk records it
}

// upload creates an image. Disk images are private; kernels and ramdisks are public, because Ironic reads them for the tenant.
func (u user) upload(t *testing.T, format string, size int) (i image) {
	t.Helper()
	fields := object{"name": format + strconv.Itoa(size), "disk_format": format, "container_format": "bare"}
	if format != "raw" {
		fields["container_format"], fields["visibility"] = format, "public"
	}
	u.call(t, "POST", glance+"/images", fields, &i)
	data := bytes.Repeat([]byte(i.ID[:8]), size/8)
	copy(data, diskimage.Sample(nil))
	u.call(t, "PUT", glance+"/images/"+i.ID+"/file", data, nil)
	return image{i.ID, int64(size), fmt.Sprintf("sha256:%x", sha256.Sum256(data))}
}

// command runs a program to its end, and returns its standard output.
func command(t *testing.T, env []string, program string, args ...string) string {
	t.Helper()
	var out, problems bytes.Buffer
	cmd := child(program, args...)
	cmd.Env, cmd.Stdout, cmd.Stderr = append(cmd.Env, env...), &out, &problems
	p, err := launch.Start(cmd, "")
	require.NoError(t, err)
	defer time.AfterFunc(patience, p.Kill).Stop()
	<-p.Done
	require.Zero(t, cmd.ProcessState.ExitCode(), "%s %v\n%s%s", program, args, &out, &problems)
	return out.String()
}
