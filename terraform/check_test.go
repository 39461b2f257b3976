// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func typos(t *testing.T, d *demo) {
	f := newFolder(t, d.urls[0], web)
	f.apply()
	before := d.machine(t, "r01n02", "")

	checksum := fmt.Sprintf("checksum = %q", d.image.Checksum)
	url, wrongSum := fmt.Sprintf("image = %q", d.image.URL), fmt.Sprintf(`checksum = "%064d"`, 0)
	silent := fmt.Sprintf(`image = "http://%s/os.raw"`, freeAddress(t))
	newImage := strings.Replace(d.imageResource("new", d.image.Checksum), ".raw", ".rav", 1)
	unknown := `resource "terraform_data" "late" { input = "no_host!" }`
	for _, c := range []struct{ config, refusal string }{
		{with(`image = "tinny"`), "unknown_image"},
		{with(`user_data = "#cloud-config\na: [\n"`), "user data:"},
		{with(fmt.Sprintf(`image = "%s.missing"`, d.image.URL), checksum), "404"},
		{with(silent, checksum), "cannot read the image"},
		{with(silent, checksum, "rebuild = true"), "cannot read the image"},
		{with(url, wrongSum), "wrong checksum"},
		{with(url, wrongSum, "rebuild = true"), "wrong checksum"},
		{with("hostname = terraform_data.late.output") + unknown, "set allow_unchecked"},
		{with("image = terraform_data.late.output") + unknown, "become known only after"},
		{with("image = ferrite_image.new.name") + newImage, "404"},
		{with(`root_disk = "nothing"`), "root disk"},
		{with(`root_disk = "nothing"`, "rebuild = true"), "no disk matches"},
		{with(`mac = "52:54:00:ff:ff:ff"`), "no port with mac"},
		{with(`bond = "eth8,eth9"`), "eth8"},
		{with(`hostname = "new"`, `selector = "r99*"`), "no_free_machine"},
		{with(`hostname = "new"`, `selector = ""`), "selector is missing"},
		{with(`image = "tinny"`, "hostname = terraform_data.late.output") + unknown, "unknown_image"},
		{with("image = null", "user_data = null", `installer = { kernel = "file:///k" }`), "installer is incomplete"},
		{with(`user_data_wo = "x"`), "needs a version"},
	} {
		f.write(c.config)
		assert.Contains(t, strings.Join(strings.Fields(f.run(1, "plan")), " "), c.refusal)
	}

	f.write(with(`selector = "r99*"`))
	assert.Contains(t, f.run(1, "plan", "-replace=ferrite_instance.web"), "no_free_machine")
	f.write(with(silent, checksum, "allow_unchecked = true"))
	assert.Contains(t, f.changes(), "cannot confirm that web can be installed")
	f.write(with(`hostname = "new"`, `selector = "r01n03"`)) // its own address is no obstacle
	f.changes()

	f.write(with("hostname = terraform_data.late.output", "allow_unchecked = true") + unknown)
	assert.Contains(t, f.changes(), "cannot confirm that web can be installed")
	f.write(with("hostname = terraform_data.late.output", "rebuild = true") + unknown)
	assert.Equal(t, map[string]string{"ferrite_instance.web": "invalid_request"}, f.failures("apply"))
	f.write(with(`hostname = "new"`, `name = "a b"`))
	assert.Contains(t, f.run(1, "apply", "-auto-approve"), "node r01n02 was left alone")

	assert.Equal(t, before, d.machine(t, "r01n02", ""))
	f.write(with(`image = "tinny"`))
	assert.Contains(t, f.run(1, "destroy", "-auto-approve"), "-refresh=false")
	f.run(0, "destroy", "-auto-approve", "-refresh=false")
}

// refusedRebuild gets the advice to skip the check only where the apply could then succeed.
func refusedRebuild(t *testing.T, d *demo) {
	f := newFolder(t, d.urls[0], web)
	f.apply()

	f.write(with("rebuild = true", `root_disk = "nothing"`))
	refusal := oneLine(f.run(1, "plan"))
	assert.Contains(t, refusal, "no disk matches")
	assert.NotContains(t, refusal, "allow_unchecked")

	f.write(with("rebuild = true", `image = "tinny"`))
	assert.Contains(t, f.run(1, "plan"), "allow_unchecked")
	f.write(web)
	f.destroy()
}

// refusedImage moves an instance to new images whose content is sound, but whose names the conductor refuses.
func refusedImage(t *testing.T, d *demo) {
	config := func(name, url string) string {
		return with("image = ferrite_image.os.name") + fmt.Sprintf(`
			resource "ferrite_image" "os" {
			  name     = %q
			  url      = %q
			  checksum = %q
			}`, name, url, d.image.Checksum)
	}
	f := newFolder(t, d.urls[0], config("os-1", d.image.URL))
	f.apply()
	before := d.machine(t, "r01n02", "")

	f.write(config("os 2", d.image.URL+"?2"))
	assert.Contains(t, f.run(1, "plan"), "Error: invalid_request")

	f.write(config("tiny", d.image.URL+"?2"))
	assert.Contains(t, f.changes(), "Another image is named tiny")
	assert.Contains(t, f.run(1, "apply", "-auto-approve"), "Error: already_exists")
	require.Equal(t, before, d.machine(t, "r01n02", ""))

	f.write(config("os-2", d.image.URL+"?2"))
	f.apply()
	f.plansNothing()

	// An image that keeps its name is no obstacle to itself.
	f.write(config("os-2", d.image.URL+"?3"))
	applied := f.run(0, "apply", "-auto-approve", "-replace=ferrite_image.os", "-replace=ferrite_instance.web")
	assert.NotContains(t, applied, "Another image")
	f.destroy()
}

// suppliedImage has files whose own apply provides the image: first its name, and then its content.
func suppliedImage(t *testing.T, d *demo) {
	step := func(command string) string {
		return fmt.Sprintf("resource \"terraform_data\" \"upload\" {\n provisioner \"local-exec\" { command = %q }\n}\n", command)
	}
	const waits = "depends_on = [terraform_data.upload]"

	files := t.TempDir()
	server := httptest.NewServer(http.FileServer(http.Dir(files)))
	defer server.Close()
	answer, err := http.Get(d.image.URL)
	require.NoError(t, err)
	defer answer.Body.Close()
	content, err := io.ReadAll(answer.Body)
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(files+"/built", content, 0o600))

	for _, config := range []string{
		with(waits, `image = "late"`) + step(os.Getenv("FERRITE_BIN")+" image create late "+d.image.URL),
		with(waits, fmt.Sprintf("image = \"%s/os.raw\"\nchecksum = %q", server.URL, d.image.Checksum)) +
			step(fmt.Sprintf("/bin/cp %s/built %[1]s/os.raw", files)),
	} {
		f := newFolder(t, d.urls[0], config)
		assert.Contains(t, f.changes(), "cannot confirm that web can be installed")
		f.apply()
		f.plansNothing()
		f.destroy()
	}
}

// outdatedPlan deletes an image between a plan and its apply.
func outdatedPlan(t *testing.T, d *demo) {
	f := newFolder(t, d.urls[0], web)
	f.apply()
	before := d.machine(t, "r01n02", "")

	d.ferrite(t, "image", "create", "brief", d.image.URL)
	f.write(with(`image = "brief"`))
	f.run(0, "plan", "-out=plan")
	require.NoError(t, d.api.DeleteImage(t.Context(), "brief"))

	assert.Contains(t, f.run(1, "apply", "plan"), "unknown_image")
	assert.Equal(t, before, d.machine(t, "r01n02", ""))
	f.write(web)
	f.destroy()
}

// tainted has a file that can destroy its instance, but not replace it.
func tainted(t *testing.T, d *demo) {
	f := newFolder(t, d.urls[0], web)
	f.apply()
	f.run(0, "taint", "ferrite_instance.web")
	before := d.machine(t, "r01n02", "")

	f.write(with("user_data = null", `user_data_wo = "#cloud-config\na: [\n"`, "user_data_wo_version = 1"))
	assert.Contains(t, f.run(1, "plan"), "Error: invalid_request")
	f.write(with(`image = "tinny"`))
	assert.Contains(t, f.run(1, "apply", "-auto-approve"), "Error: unknown_image")
	f.write(with(fmt.Sprintf("image = %q", d.image.URL), fmt.Sprintf(`checksum = "%064d"`, 0)))
	assert.Contains(t, oneLine(f.run(1, "apply", "-auto-approve")), "wrong checksum")
	f.write(with("hostname = terraform_data.late.output") + `resource "terraform_data" "late" { input = "no_host!" }`)
	assert.Contains(t, oneLine(f.run(1, "apply", "-auto-approve")), "r01n02 was left alone")
	assert.Equal(t, before, d.machine(t, "r01n02", ""))
	f.destroy()
}

// renamed lacks a moved block, so its instance would be destroyed for a successor with a typo.
func renamed(t *testing.T, d *demo) {
	f := newFolder(t, d.urls[0], web)
	f.apply()

	for _, name := range []string{`name = "web"`, `name = "other"`} {
		f.write(strings.Replace(with(name, `image = "tinny"`), `"web" {`, `"web2" {`, 1))
		assert.Contains(t, f.run(1, "plan"), "Error: unknown_image")
	}
	f.write(web)
	f.destroy()
}

func refusedRelease(t *testing.T, d *demo) {
	f := newFolder(t, d.urls[0], web)
	f.apply()

	d.ferrite(t, "node", "set", "r01n02", "protected=true")
	f.write(with(`name = "next"`, `hostname = "next"`))
	assert.Contains(t, f.run(1, "apply", "-auto-approve"), "Error: protected")
	assert.Equal(t, "web", d.allocations(t)[0].Name)

	d.ferrite(t, "node", "set", "r01n02", "protected=false")
	f.destroy()
}

// onlyAvailable replaces an instance on the only machine of its selector, which does not match while it is in use or being cleaned.
func onlyAvailable(t *testing.T, d *demo) {
	const selector = `selector = "r01n02 state=available instance_uuid=\"\""`
	f := newFolder(t, d.urls[0], with(selector, "wait_for_cleaning = false"))
	f.apply()
	before := d.machine(t, "r01n02", "")

	f.write(with(selector, `hostname = "new"`))
	f.apply()
	assert.Greater(t, d.machine(t, "r01n02", "").images(), before.images())
	f.destroy()
}

// unaskedMachines names a disk of the last machine of a rack, which no check reaches.
func unaskedMachines(t *testing.T, d *demo) {
	rack := d.nodes(t, "r01*")
	disk := fmt.Sprintf(`root_disk = "SIM%06d"`, bmcOf(t, rack[len(rack)-1].Name))
	f := newFolder(t, d.urls[0], with(`selector = "r01*"`, disk))
	assert.Contains(t, f.changes(), "cannot confirm that web can be installed")

	f.write(with(`selector = "r01*"`, disk, `user_data = "#cloud-config\na: [\n"`))
	assert.Contains(t, f.run(1, "plan"), "Error: invalid_request")
}

func importFromIronic(t *testing.T, d *demo) {
	d.ferrite(t, "node", "set", "r01n02", "instance_info.image_source="+d.image.URL, "instance_info.image_checksum="+d.image.Checksum)
	d.ferrite(t, "node", "provision", "deploy", "r01n02", "--wait")
	require.NoError(t, d.api.Do(t.Context(), "POST", "/v1/allocations", map[string]string{"name": "web", "node": "r01n02"}, nil))
	before := d.machine(t, "r01n02", "")

	const block = "import {\n to = ferrite_instance.web\n id = \"web\"\n}\n"
	f := newFolder(t, d.urls[0], block)
	assert.Contains(t, f.run(0, "plan", "-generate-config-out=generated.tf"), "1 to import, 0 to add, 0 to change, 0 to destroy")
	require.NoError(t, os.Remove(filepath.Join(f.dir, "generated.tf")))

	f.write(block + with("image = ferrite_image.other.name") + d.imageResource("other", strings.Repeat("0", 64)))
	assert.Equal(t, map[string]string{"ferrite_instance.web": "deployment_differs"}, f.failures("apply"))

	f.write(block + web)
	f.apply()
	f.plansNothing()
	f.write(with(fmt.Sprintf(`root_disk = "SIM%06d"`, bmcOf(t, "r01n02"))))
	f.apply()
	f.plansNothing()
	assert.Equal(t, before, d.machine(t, "r01n02", ""))
	assert.Len(t, d.nodes(t, "instance_name=web"), 1)
	f.destroy()
}
