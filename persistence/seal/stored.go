// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package seal

import "bytes"

// Count counts the sealed values in a stored record.
func Count(data []byte) int {
	return bytes.Count(data, []byte(`"`+keyedMark)) + bytes.Count(data, []byte(`"`+sealedMark))
}

// MayNeedOther is a quick look at stored bytes of any format. If it returns false, they hold nothing that is sealed
// with a key other than present.
func MayNeedOther(data []byte, present string) bool {
	return Count(data) != bytes.Count(data, []byte(`"`+keyedMark+present+":"))
}
