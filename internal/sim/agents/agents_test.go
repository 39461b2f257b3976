// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package agents

import (
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"

	"ferrite/deploy/agent"
)

// drive is a config drive, as far as the agent looks at it.
func drive(label string) string {
	iso := make([]byte, 20*2048)
	copy(iso[16*2048:], "\x01CD001\x01")
	copy(iso[16*2048+40:], label+"                                ")
	var b bytes.Buffer
	z := gzip.NewWriter(&b)
	_, _ = z.Write(iso)
	_ = z.Close()
	return base64.StdEncoding.EncodeToString(b.Bytes())
}

func (r *rig) tell(a *agent.Agent, name string, params map[string]any) agent.Command {
	r.t.Helper()
	c, err := a.Tell(r.t.Context(), name, params, nil)
	if err == nil && !c.Ended() {
		c, err = a.Wait(r.t.Context(), c.ID)
	}
	if err == nil {
		err = c.Err()
	}
	if err != nil {
		r.t.Fatalf("%s: %v", name, err)
	}
	return c
}

func deployStep(name string, args map[string]any) map[string]any {
	return map[string]any{"step": map[string]any{"interface": "deploy", "step": name, "args": args, "run": "flow/3/1"}, "node": map[string]any{}, "ports": []any{}}
}

// TestDeploy is a direct deploy from the first boot to the machine's own system, with an image that is read and checked.
func TestDeploy(t *testing.T) {
	image := bytes.Repeat([]byte("disk"), 100000)
	images := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write(image) }))
	defer images.Close()
	sum := sha256.Sum256(image)
	r := newRig(t, 3, nil)
	a := r.on(1)
	o, err := r.tell(a, "deploy.get_deploy_steps", map[string]any{"node": map[string]any{}, "ports": []any{}}).Offer()
	if err != nil || len(o.Steps) < 5 {
		t.Fatalf("%+v, %v", o, err)
	}
	info := map[string]any{
		"id": "disk", "urls": []string{images.URL + "/disk.raw"}, "disk_format": "raw", "stream_raw_images": true,
		"os_hash_algo": "sha256", "os_hash_value": hex.EncodeToString(sum[:]),
	}
	c := r.tell(a, "deploy.execute_deploy_step", deployStep("write_image", map[string]any{"image_info": info, "configdrive": drive("config-2")}))
	if c.Step != (agent.Step{Interface: "deploy", Name: "write_image", Run: "flow/3/1"}) {
		t.Errorf("the step came back as %+v", c.Step)
	}
	if n := r.api.count("GET /v1/lookup"); n != 2 {
		t.Errorf("%d lookups, wanted a second one for root device hints", n)
	}
	if c := r.tell(a, "standby.get_partition_uuids", nil); string(c.Result) != `{"root uuid":"0x00000000"}` {
		t.Errorf("partitions %s", c.Result)
	}
	r.tell(a, "image.install_bootloader", map[string]any{"root_uuid": "0x00000000", "efi_system_part_uuid": nil, "prep_boot_part_uuid": nil, "target_boot_mode": "uefi"})
	// The machine can go off before the answer has left it, so the test of the fault StaysOn checks that answer.
	if _, err := a.Tell(t.Context(), "standby.power_off", nil, nil); err != nil && !agent.Is(err, agent.Gone) {
		t.Fatal(err)
	}
	l := r.state(1, Off)
	if r.fleet.BMC(1).Power() {
		t.Error("the BMC says that the machine is on")
	}
	d := l.Disk
	if d == nil || !d.Checked || d.Bytes != int64(len(image)) || !d.Bootloader || len(d.ConfigDrive) != 64 || d.DriveLabel != "config-2" || d.Image != images.URL+"/disk.raw" {
		t.Errorf("on the disk is %+v", d)
	}
	var names []string
	for _, c := range l.Commands {
		if c.ID == "" || c.Time.IsZero() || c.Ended == nil || c.Status != succeeded || c.Boot != 1 {
			t.Errorf("the ledger has %+v", c)
		}
		names = append(names, c.Name)
	}
	if want := []string{"deploy.get_deploy_steps", "deploy.execute_deploy_step", "standby.get_partition_uuids", "image.install_bootloader", "standby.power_off"}; !slices.Equal(names, want) || l.Commands[1].Run != "flow/3/1" {
		t.Errorf("the ledger has %q, wanted %q", names, want)
	}
	r.api.set(func() { r.api.script = "" }) // it should boot its own system
	r.fleet.BMC(1).SetPower(true)
	r.state(1, System)
	if _, err := a.Commands(t.Context()); !agent.Is(err, agent.Gone) {
		t.Errorf("an agent answers in the machine's own system: %v", err)
	}
}

// TestWrongImagesAndDrives: the agent says what is wrong with them, and a disk keeps no system that did not come whole.
func TestWrongImagesAndDrives(t *testing.T) {
	images := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/disk.raw" {
			w.WriteHeader(http.StatusNotFound)
		}
	}))
	defer images.Close()
	empty := sha256.Sum256(nil)
	r := newRig(t, 1, func(c *Config) { c.Speed = 1e5 })
	a := r.on(0)
	for _, c := range []struct{ url, sum, drive, want string }{
		{"/gone.raw", hex.EncodeToString(empty[:]), "", "status 404"},
		{"/disk.raw", "abab", "", "image checksum: abab; verification checksum: " + hex.EncodeToString(empty[:])},
		{"/disk.raw", hex.EncodeToString(empty[:]), "%", "wanted base64"},
		{"/disk.raw", hex.EncodeToString(empty[:]), "abcd", "wanted gzip"},
	} {
		info := map[string]any{"id": c.url, "urls": []string{images.URL + c.url}, "os_hash_algo": "sha256", "os_hash_value": c.sum}
		got, err := a.Tell(t.Context(), "deploy.execute_deploy_step", deployStep("write_image", map[string]any{"image_info": info, "configdrive": c.drive}), nil)
		if err == nil {
			got, err = a.Wait(t.Context(), got.ID)
		}
		if err != nil || !agent.Is(got.Err(), agent.Failed) || !bytes.Contains([]byte(got.Err().Error()), []byte(c.want)) {
			t.Errorf("%+v: %v, %v; wanted %q", c, got.Err(), err, c.want)
		}
		if d := r.Look(0).Disk; c.drive == "" && d.bootable() {
			t.Errorf("%+v: the disk has %+v", c, d)
		}
	}
}
