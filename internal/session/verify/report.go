package verify

import (
	"errors"
	"fmt"
	"io/fs"
	"os"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/session"
	"github.com/plimsoll/plimsoll/internal/session/event"
	"github.com/plimsoll/plimsoll/internal/session/subject"
	"github.com/plimsoll/plimsoll/internal/store/reportdir"
	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/scenarios"
)

// readReportOrFile returns the saved search that c names. If c names only an object, it returns a report that has
// nothing but the scenario file of that object.
func (c Config) readReportOrFile(listen event.Listener) (reports.Run, error) {
	if c.Report != "" {
		return readReport(c.Report)
	}
	named := session.Config{Object: c.Object, File: c.File, Cluster: c.Production.Cluster}
	path := named.ScenarioFile()
	if _, err := os.Stat(path); c.File == "" && errors.Is(err, fs.ErrNotExist) {
		return reports.Run{File: defaultFile(c.Object)}, nil
	}
	files := subject.Files{
		LookupEnv: c.LookupEnv,
		Stdin:     c.Stdin,
		Warn:      redacted(listen).Notice,
		Lenient:   true, // no request is sent, so the secrets of the requests are not needed
	}
	if files.LookupEnv == nil {
		files.LookupEnv = os.LookupEnv
	}
	file, _, err := files.Read(path)
	if err == nil {
		err = fault.BadInput(named.CheckScenarioFile(path, file))
	}
	return reports.Run{File: file}, err
}

// readReport reads the saved search at path, which must be about a workload in a cluster. For an application it
// returns the report of the entry, because the load and the SLOs belong to the entry.
func readReport(path string) (reports.Run, error) {
	report, err := reportdir.ReadReport(path)
	inCluster := !report.Simulated && report.File.Workload.Kind == scenarios.Kubernetes
	if err == nil && !inCluster {
		err = fault.BadInput(fmt.Errorf("%s is not about a workload in a cluster", path))
	}
	if parts := report.Parts(); len(parts) > 0 {
		report = parts[0]
	}
	return report, err
}

// defaultFile returns a scenario file for an object that has none. The file has the default prices. It has no SLOs,
// because nobody has said what the service must achieve.
func defaultFile(object string) scenarios.File {
	return scenarios.File{
		Workload: scenarios.Workload{Kind: scenarios.Kubernetes, Object: object},
		Tuning:   scenarios.Tuning{Prices: scenarios.DefaultPrices()},
	}
}
