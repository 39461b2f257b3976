// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package agents

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"
)

var hintNames = strings.Fields("size model wwn serial vendor wwn_with_extension wwn_vendor_extension name rotational hctl by_path tran")

// rootHints returns the root device hints of a step's node. Those of instance_info take precedence.
func rootHints(f fields) json.RawMessage {
	var instance, properties fields
	f.nodeField("instance_info", &instance)
	f.nodeField("properties", &properties)
	if truthy(instance["root_device"]) {
		return instance["root_device"]
	}
	return properties["root_device"]
}

// checkHints fails as a real agent does on root device hints of an unknown form or name.
func checkHints(given json.RawMessage) *failure {
	var hints fields
	valid := !truthy(given) || json.Unmarshal(given, &hints) == nil
	for name := range hints {
		valid = valid && slices.Contains(hintNames, name)
	}
	if valid {
		return nil
	}
	return &failure{"DeviceNotFound", 404, "Error finding the disk or partition device to deploy the image onto", "the root device hints " + string(given) + " failed to validate"}
}

// unsafeQCOW2 reports whether the first bytes of an image are those of a qcow2 file with a backing file, a data file or extended L2 tables.
func unsafeQCOW2(head []byte) bool {
	if len(head) < 80 || !bytes.HasPrefix(head, []byte("QFI\xfb")) {
		return false
	}
	return !bytes.Equal(head[8:16], make([]byte, 8)) || head[7] == 3 && head[79]&^0x0b != 0
}
