// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"errors"
	"fmt"

	"ferrite/internal/host/doctor"
	"ferrite/persistence/datadir"
)

const areaFolder doctor.Area = "data folder"

// newerFolder reports a data folder of a later version, and returns whether it is one. Nothing may be written there.
func (e *examination) newerFolder() bool {
	err := datadir.Folder(e.cfg.DataDir).CheckFormat()
	newer, is := errors.AsType[*datadir.NewerFolder](err)
	if is {
		found := fmt.Sprintf("%s has format %d: a newer ferrite wrote it", newer.Dir, newer.Format)
		e.add(areaFolder.Fail("format", found, fmt.Sprintf("format %d at most", datadir.NewestFormat), `upgrade this binary, or see "Go back" in docs/guides/UPGRADE.md`))
	}
	return is
}

// unfinishedRepair reports a repair that has not ended, also when the conductor has given up and stopped.
func (e *examination) unfinishedRepair() {
	if r, _ := datadir.Folder(e.cfg.DataDir).Repair(); r != nil { // the check of the folder reports one that cannot be read
		e.add(areaFolder.Fail("repair", "a repair has not ended: "+r.Found, "sound data",
			"delete nothing in the folder; the conductor's log says what the repair needs (docs/guides/TROUBLESHOOTING.md)"))
	}
}
