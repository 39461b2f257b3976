// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	simredfish "ferrite/internal/sim/redfish"
	"ferrite/node"
)

func TestMediaAreInsertedInTheFormThatTheBMCTakes(t *testing.T) {
	images := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	defer images.Close()
	url := images.URL + "/a.iso"

	for _, vendor := range []string{"lenovo", "ami"} { // by PATCH, and by an action
		r := newRig(t, vendor)
		for _, fault := range []simredfish.Fault{
			simredfish.MediaImageOnly, simredfish.MediaInserted, simredfish.MediaNeedsType, simredfish.MediaUntyped,
		} {
			ok(t, r.bmc.SetFault(fault))
			require.NoError(t, r.AttachMedia(t.Context(), r.n, node.MediaCD, url, permit), fault)
			assert.Equal(t, url, r.host.CD(), fault)

			require.NoError(t, r.DetachMedia(t.Context(), r.n, []string{node.MediaCD}, permit), fault)
			assert.Empty(t, r.host.CD(), fault)
		}
	}
}

func TestASlotWithoutTypesIsTheLastChoice(t *testing.T) {
	typed := parse(`{"@odata.id":"/2","MediaTypes":["DVD"]}`)
	untyped := parse(`{"@odata.id":"/CD1"}`)

	assert.Equal(t, []object{typed}, slotsFor([]object{untyped, typed}, node.MediaCD))
	assert.Empty(t, slotsFor([]object{untyped}, node.MediaDisk), "a disk would eject the CD")
}

// twoSlots replaces the virtual drives of a sample.
func twoSlots(first, second string) action {
	return func(s *sample) error {
		_, err := s.run(
			edit("Systems/1", `{"VirtualMedia":{"@odata.id":"/redfish/v1/Media"}}`),
			edit("Media", `{"Members":[{"@odata.id":"/redfish/v1/`+first+`"},{"@odata.id":"/redfish/v1/`+second+`"}]}`),
			edit(first, `{"MediaTypes":["CD"]}`), edit(second, `{"MediaTypes":["CD"]}`),
		)
		return err
	}
}

func TestLenovosUploadSlotsComeLast(t *testing.T) {
	log, err := newSample(t, "lenovo").run(twoSlots("RDOC1", "EXT1"), inserting)
	ok(t, err)
	says(t, log[0], "PATCH EXT1")
}

func TestOpenBMCsRefusalOfHTTPAdvisesTLS(t *testing.T) {
	s := newSample(t, "hpe")
	must(s.run(
		edit("Managers/1", `{"Model":"OpenBmc"}`), twoSlots("USB1", "Slot_0"),
		refusing(refusalSample{http.StatusBadRequest, parse(`{"error":{"code":"Base.1.19.ResourceAtUriInUnknownFormat"}}`)}),
		refusing(refusalSample{Status: http.StatusMethodNotAllowed}),
	))

	err := s.AttachMedia(t.Context(), s.n, node.MediaCD, "http://h/a.iso", permit)
	says(t, err, "ResourceAtUriInUnknownFormat")
	says(t, err, "boot_tls_listen")
}

func TestAPasswordThatMustBeChangedHasANextStep(t *testing.T) {
	expired := refusalSample{http.StatusForbidden, parse(`{"error":{"code":"Base.1.19.PasswordChangeRequired"}}`)}
	log, err := newSample(t, "hpe").run(refusing(expired), inserting)
	says(t, err, "ferrite node bmc-password")
	assert.Len(t, log, 1)
}

func TestAStuckDriveStopsOnlyFlows(t *testing.T) {
	t.Parallel()
	r := newRig(t, "lenovo")
	r.host.SetCD("nfs://h/old.iso")
	r.bmc.SetFault(simredfish.MediaStuck)
	ok(t, r.AttachMedia(t.Context(), r.n, node.MediaCD, "nfs://h/a.iso", permit))
	equal(t, "second drive", must(r.MediaSlots(t.Context(), r.n))[1].Image, "nfs://h/a.iso")

	r.n.Intent = &node.Intent{Steps: []node.StepSpec{{Interface: "deploy", Step: "deploy"}}}
	says(t, r.AttachMedia(t.Context(), r.n, node.MediaCD, "nfs://h/b.iso", permit), "A console has mounted")
	equal(t, "second drive", must(r.MediaSlots(t.Context(), r.n))[1].Inserted, false)
}
