// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"ferrite/bmc"
	"ferrite/internal/sim"
	simredfish "ferrite/internal/sim/redfish"
	"ferrite/internal/sim/simtest"
	"ferrite/internal/testkit/slow"
	"ferrite/node"
)

// madeImages is an image cache without a listener. Each image has its name in its first line.
type madeImages string

func imageBytes(name string) []byte {
	return []byte(strings.TrimSuffix(name, ".bin") + "\n" + strings.Repeat("firmware", 100_000))
}

func (madeImages) FetchFirmware(context.Context, string, string) (bool, error) { return true, nil }

func (madeImages) FirmwareURL(*node.Node, string, string, string) (string, error) {
	return "", errors.New("set boot_listen")
}

func (folder madeImages) OpenFirmware(_ context.Context, url, _ string) (*os.File, error) {
	file := filepath.Join(string(folder), path.Base(url))
	if err := os.WriteFile(file, imageBytes(path.Base(url)), 0o600); err != nil {
		return nil, err
	}
	return os.Open(file)
}

func newUploadRig(t *testing.T, vendor string, updates simredfish.Updates, changes ...func(*Config)) *rig {
	r := newRig(t, vendor, append(changes, func(c *Config) { c.Firmware = madeImages(t.TempDir()) })...)
	r.bmc.SetUpdates(updates)
	return r
}

func oneImage(component, url, more string) string {
	return fmt.Sprintf(`{"settings":[{"component":%q,"url":%q%s}]}`, component, url, more)
}

// uploads returns the uploads that have arrived whole.
func (r *rig) uploads() (all []string) {
	for _, line := range r.bmc.Stats().Log {
		if strings.Contains(line, "SHA-256") {
			all = append(all, line)
		}
	}
	return all
}

func TestImagesAreUploadedWhereTheBMCNeedsThat(t *testing.T) {
	slow.Costly(t)
	eachVendor(t, func(t *testing.T, vendor string, _ *rig) {
		r := newUploadRig(t, vendor, simredfish.UpdatesPush)
		must(r.flow("firmware.update", oneImage("bmc", "http://h/bmc-7.0.bin", "")))
		all := must(r.flow("firmware.update", oneImage("bios", "http://h/bios-2.1.bin", ""))).Firmware
		equal(t, "versions, uploads", []any{all[0].Version, all[1].Version, len(r.uploads())}, []any{"2.1", "7.0", 2})
		says(t, r.uploads()[1], fmt.Sprintf("%x", sha256.Sum256(imageBytes("bios-2.1.bin"))))
	})

	r := newUploadRig(t, "ami", simredfish.UpdatesRaw)
	equal(t, "version", must(r.flow("firmware.update", oneImage("bmc", "http://h/bmc-7.0.bin", ""))).Firmware[1].Version, "7.0")
	r.fails("firmware.update", oneImage("bmc", "nfs://h/bmc-8.0.bin", ""), "settings[0]: the image must be uploaded")
	r.bmc.SetUpdates(simredfish.UpdatesNone)
	r.fails("management.update_firmware", `{"firmware_images":[{"url":"http://h/a.bin"}]}`, "neither SimpleUpdate nor an upload")

	r = newUploadRig(t, "lenovo", simredfish.UpdatesBoth)
	must(r.flow("firmware.update", oneImage("bmc", "http://h/bmc-7.0.bin", "")))
	equal(t, "uploads where SimpleUpdate works", len(r.uploads()), 0)
	must(r.flow("firmware.update", oneImage("bmc", "http://h/bmc-8.0.bin", `,"source":"upload"`)))
	must(r.flow("firmware.update", oneImage("bmc", "file:///bmc-9.0.bin", "")))
	equal(t, "uploads", len(r.uploads()), 2)
}

func TestASupermicroKeepsItsSettings(t *testing.T) {
	r := newUploadRig(t, "supermicro", simredfish.UpdatesPush)
	must(r.flow("bios.apply_configuration", `{"settings":[{"name":"LogicalProc","value":"Disabled"}]}`))
	must(r.flow("firmware.update", oneImage("bios", "http://h/bios-2.1.bin", "")))
	says(t, values(must(r.flow("bios.cache_bios_settings", `{}`))), ",Disabled,")
	must(r.flow("firmware.update", oneImage("bios", "http://h/bios-2.2.bin", `,"parameters":{"Oem":{"Supermicro":{"BIOS":{"PreserveNVRAM":false}}}}`)))
	equal(t, "kept against the user's wish", strings.Contains(values(must(r.flow("bios.cache_bios_settings", `{}`))), ",Disabled,"), false)
}

func TestAFailedUploadIsNotRepeated(t *testing.T) { // S12
	for name, c := range map[string]struct {
		fault   simredfish.Fault
		mishap  simredfish.Mishap
		want    string
		unknown bool
	}{
		"answer lost":  {mishap: simredfish.LosesAnswer, want: "may have taken the image", unknown: true},
		"no answer":    {mishap: simredfish.NeverAnswers, want: "redfish.upload_timeout (5m0s) is over", unknown: true},
		"server error": {mishap: simredfish.FailsAfter, want: "may have carried the request out", unknown: true},
		"busy":         {mishap: simredfish.Unavailable, want: "overloaded"},
		"cut":          {fault: simredfish.UploadCut, want: "nothing was installed"},
		"too large":    {fault: simredfish.UploadTooLarge, want: "as too large"},
	} {
		t.Run(name, func(t *testing.T) {
			onFakeClock(t, func(t *testing.T) {
				r := newUploadRig(t, "hpe", simredfish.UpdatesPush, func(c *Config) { c.UploadTimeout = 5 * time.Minute })
				ok(t, r.bmc.SetFault(c.fault))
				r.bmc.SetMishaps(func(method, path string) simredfish.Mishap {
					if method == http.MethodPost && strings.Contains(path, "UpdateService") {
						return c.mishap
					}
					return ""
				})
				_, err := r.flow("firmware.update", oneImage("bios", "http://h/bios-2.1.bin", ""))
				says(t, err, c.want)
				cause, _ := errors.AsType[*bmc.Error](err)
				equal(t, "unknown", cause != nil && cause.Unknown, c.unknown)
				equal(t, "uploads begun", r.bmc.Stats().Uploads, 1)
			})
		})
	}
}

func TestASlowUploadOutlastsTheOtherDeadlines(t *testing.T) {
	onFakeClock(t, func(t *testing.T) {
		_, s := simulate(t, "ami", 1.0/1500) // the image takes 20 minutes
		d := newDriver(t, func(c *Config) { c.Firmware, c.ReadTimeout = madeImages(t.TempDir()), 10*time.Minute })
		s.BMC(0).SetUpdates(simredfish.UpdatesPush)
		ok(t, s.BMC(0).SetFault(simredfish.UploadSlow))
		began, flash := time.Now(), spec("firmware.flash_image", object{"component": "bios", "url": "http://h/bios-2.1.bin", "source": "upload"})
		_, err := d.RunStep(t.Context(), bmc.StepCall{Node: &node.Node{DriverInfo: s.DriverInfo(0)}, Step: flash, Permit: permit})
		ok(t, err)
		equal(t, "longer than a call", time.Since(began) > maxCallTime, true)
	})
}

func TestAnyListedComponentCanBeUpdated(t *testing.T) {
	slow.Costly(t)
	for vendor, updates := range map[string]simredfish.Updates{"ami": simredfish.UpdatesPush, "supermicro": simredfish.UpdatesBoth, "dell": simredfish.UpdatesBoth} {
		t.Run(vendor, func(t *testing.T) {
			t.Parallel()
			fleet := simtest.Fleet(t, func(c *sim.Config) {
				c.Hurry, c.Hardware = 100, func(int) sim.Hardware { return sim.Hardware{}.AsGPUServer() }
			})
			s, d := simtest.Redfish(t, fleet, vendor), newDriver(t, func(c *Config) { c.Firmware = madeImages(t.TempDir()) })
			r := &rig{d, t, &node.Node{UUID: "U", Driver: "redfish", DriverInfo: s.DriverInfo(0)}, s, s.BMC(0), fleet.BMC(0)}
			r.bmc.SetUpdates(updates)
			r.fails("firmware.update", oneImage("psu_9", "http://h/psu-3.0.bin", ""), "which the BMC does not list")
			r.fails("firmware.update", oneImage("nvme_1", "http://h/nvme-2.bin", ""), "which the BMC cannot update")
			equal(t, "changes", r.bmc.Stats().Mutations, 0)

			l := must(r.flow("firmware.update", oneImage("psu_2", "http://h/psu-3.0.bin", `,"version":"3.0"`)))
			says(t, versionsIn(l.Inventory), "psu_2=3.0")
			equal(t, "named as the target", strings.Contains(r.bmc.Stats().Log[0], `FirmwareInventory/PSU_2"]`), vendor != "dell")

			before := r.bmc.Stats().Requests
			equal(t, "version", must(query(t.Context(), d, r.n, "", func(m *machine) (string, error) { return m.version("psu_2") })), "3.0")
			equal(t, "a poll reads few of the 64 entries", r.bmc.Stats().Requests-before < 12, true)
		})
	}
}
