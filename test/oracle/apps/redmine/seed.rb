# A project with 200 issues, some with comments, and a wiki page.
Setting.notified_events = [] # mails are written by other threads, and SQLite has one writer
author = User.find_by(login: "admin")
project = Project.create!(name: "Harbour", identifier: "harbour", is_public: true, trackers: Tracker.all,
                          enabled_module_names: %w[issue_tracking wiki])
200.times do |i|
  issue = Issue.create!(project: project, tracker: Tracker.all[i % 3], author: author, priority: IssuePriority.all[i % 4],
                        subject: "Crane #{i} needs oil", description: "h2. What happens\n\n* It *squeaks*\n* See #1\n\n" * 3)
  next unless (i % 4).zero?
  issue.reload.init_journal(author, "Looked at it, and _will_ come again.")
  issue.save!
end
wiki = Wiki.find_or_create_by!(project: project) { |w| w.start_page = "Wiki" }
page = WikiPage.new(wiki: wiki, title: "Wiki")
page.save_with_content(WikiContent.new(page: page, author: author, text: "h1. The harbour\n\n|_.Crane|_.Height|\n|1|20 m|\n\nSee #2.\n" * 5))
