// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package mediaform

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/bmc/redfish/resource"
)

func answer(status int, text string) error {
	return resource.NewError("POST", "/", status, []byte(text), "")
}

func TestARepeatedRefusalEndsTheTries(t *testing.T) {
	const all = "Inserted WriteProtected MediaType TransferMethod TransferProtocolType UserName"
	for _, row := range []struct {
		byPatch bool
		err     error
		want    string // the further forms
	}{
		{true, answer(400, "PropertyUnknown"), "map[Image:cifs://a Inserted:true]map[Image:cifs://a]"},
		{true, answer(400, "No."), "map[Image:cifs://a Inserted:true]"},
		{true, answer(400, all), "map[Image:cifs://a MediaType:CD Password:none TransferMethod:Stream TransferProtocolType:CIFS UserName:none]"},
		{false, answer(400, "ResourceAtUriInUnknownFormat"), "map[Image:smb://a]"},
		{false, answer(400, "A medium is already inserted."), ""},
		{true, answer(400, "The image cannot be read."), ""},
		{true, answer(401, all), ""},
		{true, answer(404, all), ""},
		{true, answer(500, all), ""},
	} {
		f := Insert(Medium{URL: "cifs://a", Type: "CD"}, row.byPatch)
		forms := ""
		for range 10 {
			if f.Adapt(row.err) {
				forms += fmt.Sprint(f.Body)
			}
		}
		assert.Equal(t, row.want, forms, row.err)
	}
}

func TestASharesLoginStays(t *testing.T) {
	f := Insert(Medium{URL: "smb://a", Login: object{userName: "ann"}}, false)
	assert.False(t, f.Adapt(answer(400, "UserName")))

	f.Complete(answer(500, "UserName TransferProtocolType"))
	assert.Equal(t, object{image: "smb://a", userName: "ann", Protocol: "CIFS"}, f.Body)
}
