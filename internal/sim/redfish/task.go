// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"cmp"
	"net/http"
	"slices"
	"time"

	"ferrite/internal/sim"
)

const (
	tasks    = root + "/TaskService/Tasks"
	monitors = root + "/TaskService/TaskMonitors"
	jobList  = root + "/JobService/Jobs"
	taskTime = 3 * time.Second

	intervention = "UserIntervention" // a state
)

type task struct {
	id, state string
	target    string // of the request that has made it
	started   time.Time
	apply     func()   // nil = the task fails
	messages  []object // of its end
	writes    bool     // it writes flash while it runs
	reported  bool     // the fleet's witness knows that it writes
	hidden    bool     // no resource shows it
	fault     Fault    // that the BMC had when the task was made
	looks     int      // how often it was asked for

	takes     time.Duration // 0 = taskTime
	bios      bool          // it writes a BIOS
	downloads bool          // Dell's job has yet to fetch its image
	dell      bool          // it shows the state of its job
}

func (t *task) begin() { t.state, t.started = "Running", time.Now() }

func (t *task) active() bool { return t.state == "Starting" || t.state == "Running" }

// awaitsBoot reports whether it is the part of a completed update that a slow boot does.
func (t *task) awaitsBoot() bool { return t.takes > 0 && t.state == "Starting" }

func message(id, text string, args ...string) object {
	return object{"MessageId": id, "Message": text, "MessageArgs": append([]string{}, args...)}
}

// resource shows the task as a Task or a Job.
func (t *task) resource(kind, collection string) object {
	o := object{"@odata.id": collection + "/" + t.id, "Id": t.id, "Name": kind, kind + "State": t.state, kind + "Status": "OK", "Payload": object{"TargetUri": t.target}}
	switch {
	case t.fault == TaskAbandoned && t.looks > 0:
		o[kind+"State"], o["Messages"] = "Cancelled", []object{message("TaskEvent.1.0.TaskAborted", "The task has been aborted.")}
	case t.state == "Exception":
		o[kind+"Status"], o["Messages"] = "Critical", []object{message("Base.1.8.GeneralError", "The job could not be completed.")}
	case t.state == "Completed", t.state == intervention:
		if o["Messages"] = t.messages; t.fault == NotApplicable {
			o[kind+"Status"] = "Warning"
		}
	case t.state == "Running" && t.fault == TaskInterrupted && t.looks < 3:
		o[kind+"State"] = "Interrupted"
	}
	return o
}

func (t *task) asTask() object {
	o := t.resource("Task", tasks)
	switch {
	case t.downloads:
		o["Oem"] = object{"Dell": object{"JobState": "Downloading"}}
	case t.state == "Pending", t.state == "Starting" && t.dell:
		o["Oem"] = object{"Dell": object{"JobState": "Scheduled"}}
	}
	if job := jobList + "/" + t.id; t.fault == TaskToJob {
		o["TaskState"], o["TaskStatus"] = "Completed", "OK"
		o["Messages"] = []object{message("Update.1.0.OperationTransitionedToJob", "The work goes on in job "+job+".", job)}
	}
	return o
}

// shown reports whether the Task resource exists at the moment.
func (t *task) shown() bool {
	return !t.hidden && t.fault != MonitorFails && t.fault != MonitorRefuses && (t.fault != TaskLate || t.looks > 2) && (t.fault != TaskFlickers || t.looks != 2)
}

func (v *vendor) taskRoutes(r routes) {
	r.amend(root, func(_ *call, o object) { o["JobService"] = link(root + "/JobService") })
	r.static(root+"/JobService", object{"ServiceEnabled": true, "Jobs": link(jobList)})
	r.list(jobList, func(c *call) (all []object) {
		if c.name == "lenovo" { // a power schedule that is switched off
			all = append(all, object{"Id": "PowerOff", "Name": "Power Off", "JobState": "Suspended", "Schedule": object{}})
		}
		for _, t := range c.tasks {
			if t.fault == TaskToJob && !t.hidden {
				all = append(all, t.resource("Job", jobList))
			}
		}
		return all
	})
	r.static(root+"/TaskService", object{"ServiceEnabled": true, "Tasks": link(tasks)})
	r.list(tasks, func(c *call) (all []object) {
		if c.fault == StuckTask || c.fault == ForbiddenTask {
			all = append(all, object{"Id": "old", "Name": "Firmware update", "TaskState": "Running", "StartTime": "1999-12-01T12:00:00Z"})
		}
		if c.fault == ForbiddenTask {
			all = append(all, object{"Id": "private"})
		}
		for _, t := range c.tasks {
			if t.id == c.id {
				t.looks++
			}
			if t.shown() {
				all = append(all, t.asTask())
			}
		}
		return all
	})
	r.get(monitors+"/*", (*call).monitor)
}

// monitor answers 202 while its task runs, and then as the operation would have.
func (c *call) monitor() answer {
	i := slices.IndexFunc(c.tasks, func(t *task) bool { return t.id == c.id })
	switch {
	case i < 0:
		return notFound
	case c.tasks[i].active():
		return answer{status: http.StatusAccepted}
	case c.tasks[i].fault == MonitorRefuses:
		return failure(http.StatusInternalServerError, "Update.1.0.VerificationFailed", "The image has a bad signature.")
	default:
		c.tasks = slices.Delete(c.tasks, i, i+1)
		return failure(http.StatusInternalServerError, "Base.1.8.GeneralError", "The controller has rejected the change.")
	}
}

// startTask starts a task now or at the next boot. A BMC runs one at a time.
func (c *call) startTask(atBoot bool, apply func()) answer {
	return c.start(&task{apply: apply}, atBoot)
}

func (c *call) start(t *task, atBoot bool) answer {
	t.dell = c.jobService
	collects := t.dell && t.writes // an iDRAC collects updates for a boot
	queues := func(other *task) bool { return collects && other.writes && other.state == "Starting" }
	if slices.ContainsFunc(c.tasks, func(other *task) bool { return other.active() && !other.awaitsBoot() && !queues(other) }) {
		return failure(http.StatusConflict, "Base.1.8.ResourceInUse", "Another job has not ended yet.")
	}
	t.target, t.fault = c.path, c.fault
	c.schedule(t, atBoot)
	if t.fault == MonitorFails || t.fault == MonitorRefuses {
		t.apply = nil
		c.header.Set("Location", monitors+"/"+t.id)
		return answer{status: http.StatusAccepted}
	}
	c.header.Set("Location", tasks+"/"+t.id)
	return answer{http.StatusAccepted, t.resource("Task", tasks)}
}

func (b *BMC) schedule(t *task, atBoot bool) {
	t.id, t.state = b.newID(), "Starting"
	if atBoot {
		b.atBoot(t.begin)
	} else {
		t.begin()
	}
	b.tasks = append(last(b.tasks, 15), t)
}

// advance ends a task whose time is over, and reports whether it is to be deleted.
func (b *BMC) advance(t *task) bool {
	if t.state == "Running" {
		b.run(t)
		b.reportFlash(t)
	}
	return !t.active() && (t.hidden || b.fault == TaskVanishes && t.looks > 0)
}

// run lets a task work. If the machine loses power or the BMC restarts while it writes flash, the board is destroyed.
func (b *BMC) run(t *task) {
	end := t.started.Add(b.duration(t))
	if b.fault == TaskStalls {
		end = time.Now().Add(time.Hour)
	}
	during := func(at time.Time) bool { return at.After(t.started) && at.Before(end) }
	switch {
	case t.writes && (during(b.machine.Condition().Cut) || during(b.restarted)):
		t.state, b.stats.Destroyed = "Exception", true
		b.s.fleet.Report(b.index, sim.FlashDestroyed, "")
	case time.Now().Before(end):
	case t.apply == nil || b.fault == TaskFails:
		t.state = "Exception"
	default:
		t.state = "Completed"
		t.apply()
	}
}

// reportFlash reports the beginning and the end of a task that writes flash, and that has run until now.
func (b *BMC) reportFlash(t *task) {
	if t.writes && !t.reported {
		t.reported = true
		b.s.fleet.Report(b.index, sim.FlashBegins, "")
	}
	if t.writes && t.state != "Running" {
		b.s.fleet.Report(b.index, sim.FlashEnds, "")
	}
}

// FlashTimes replace the usual durations of writes to flash, and are not hurried. Zero = the usual one.
type FlashTimes struct {
	Task time.Duration
	Boot time.Duration // with the faults SlowBoot and SilentBoot
}

// SetFlashTimes applies to the writes that are under way, too.
func (b *BMC) SetFlashTimes(times FlashTimes) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.flashTimes = times
}

func (b *BMC) duration(t *task) time.Duration {
	switch {
	case t.takes > 0:
		return cmp.Or(b.flashTimes.Boot, b.s.hurried(t.takes))
	case t.bios:
		return cmp.Or(b.flashTimes.Task, b.machine.Takes(b.s.profile.BIOSUpdate), b.s.hurried(taskTime))
	case t.writes:
		return cmp.Or(b.flashTimes.Task, b.s.hurried(taskTime))
	default:
		return b.s.hurried(taskTime)
	}
}

// Writing reports whether flash is being written.
func (b *BMC) Writing() bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.catchUp()
	return slices.ContainsFunc(b.tasks, func(t *task) bool { return t.writes && t.state == "Running" })
}
