// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package serve

import (
	"context"
	"log/slog"
	"os"
	"syscall"

	"ferrite/cmd/ferrite/internal/service/sdnotify"
	"ferrite/internal/host/logqueue"
)

// restarter returns the function with which a conductor replaces its process to repair its data folder. The process id stays, so that it
// works with any supervisor or none. It only exits after a signal to stop, and under systemd's watchdog, which allows a repair less time than
// a start. The next start then repairs the folder.
func restarter(ctx context.Context, log *slog.Logger, output *logqueue.Queue) func() {
	return func() {
		if ctx.Err() == nil && sdnotify.WatchdogInterval() == 0 {
			binary, err := os.Executable() // it names the file of this version, or of the one that an upgrade has put in its place
			if err == nil {
				output.Flush(flushAtFault)
				err = syscall.Exec(binary, os.Args, os.Environ())
			}
			log.Error("the conductor cannot restart itself: start it again, and it repairs its data", "error", err)
		}
		exiter(output)(1)
	}
}
