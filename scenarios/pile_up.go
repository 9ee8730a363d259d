package scenarios

import "time"

// KeptBusyFor is how long a pile-up keeps a server busy if requests have queued before it. Apache and PHP-FPM start
// workers once a second, and Apache needs four such rounds for 15 more.
const KeptBusyFor = 5 * time.Second
