// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"net/http"
	"testing"

	simredfish "ferrite/internal/sim/redfish"
)

func TestABMCThatMisreportsCanBeBelieved(t *testing.T) {
	for name, change := range changes {
		if name == "subscription" || name == "replace" { // their second request fails over the first one that was dropped
			continue
		}
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := faulty(t, "dell", simredfish.DropsChanges)
			r.n.DriverInfo[keyReadBack] = "False"
			_, err := change(t.Context(), r)
			ok(t, err)
			ok(t, r.bmc.SetFault(simredfish.AsyncFails))
			_, err = change(t.Context(), r)
			says(t, err, "The job could not be completed.")
		})
	}
}

func TestABootDeviceFailsOnlyIfItIsSeenNotToBeSet(t *testing.T) {
	t.Parallel()
	staged := parse(`{"@Message.ExtendedInfo":[{"MessageId":"Base.1.12.ResetRequired"}]}`)
	scheduled := parse(`{"@odata.id":"/redfish/v1/T","TaskState":"Pending"}`)
	for name, row := range map[string]struct {
		device, shown string
		answer        refusalSample
		fails         bool
	}{
		"a more exact name":                {"cdrom", "UsbCd", refusalSample{Status: http.StatusOK}, false},
		"a name for UEFI":                  {"disk", "UefiHdd", refusalSample{Status: http.StatusOK}, false},
		"staged until the boot":            {"pxe", "Hdd", refusalSample{http.StatusOK, staged}, false},
		"a task that waits for the boot":   {"pxe", "Pxe", refusalSample{http.StatusAccepted, scheduled}, false},
		"such a task, and no value":        {"pxe", "Hdd", refusalSample{http.StatusAccepted, scheduled}, true},
		"another device":                   {"pxe", "Hdd", refusalSample{Status: http.StatusOK}, true},
		"another device of a similar name": {"disk", "UsbHdd", refusalSample{Status: http.StatusOK}, true},
	} {
		s := newSample(t, "hpe")
		s.cfg.Retry = 0
		_, err := s.run(edit("Systems/1", `{"Boot":{"BootSourceOverrideEnabled":"Once","BootSourceOverrideTarget":"`+row.shown+`"}}`),
			edit("T", `{"TaskState":"Pending"}`), refusing(row.answer), booting(row.device, false))
		if equal(t, name, err != nil, row.fails); row.fails {
			says(t, err, "redfish_read_back=false")
		}
	}
}
