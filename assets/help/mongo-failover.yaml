chapter: mongo
order: 1
screens: [mongo?tab=members, topology]
title:
  en: Fail over the MongoDB primary
  ar: تنفيذ failover للعضو primary في MongoDB
when:
  en: You need to work on the primary's machine, or want another member to be primary. This is a planned stepdown.
  ar: عليك العمل على جهاز العضو primary، أو تريد أن يقود عضو آخر.
steps:
  - en: Open **Overview**, select the member that should become primary, and press **Make this member primary…**
    ar: افتح **نظرة عامة**، واختر العضو الذي سيقود، ثم اضغط **ترقية هذا العضو إلى primary…**
    go: '#/fleet'
  - en: Read the plan, and start the run. The primary steps down only after that member has caught up.
    ar: اقرأ الخطة وابدأ. لا يترك العضو primary دوره إلا بعد أن يلحق به الآخر.
commands:
  - run: marsad run mongo.failover successor=<host:port>
    en: Makes that member the primary.
    ar: يجعل هذا العضو primary.
  - run: marsad elections
    en: Lists past elections with their reasons.
    ar: يذكر لماذا تغيّر العضو primary سابقًا.
trouble:
  - en: 'The former primary takes over again. It has a higher priority: use **Reconfigure a MongoDB member**.'
    ar: 'يستعيد العضو primary السابق دوره. أولويته أعلى: استخدم **تغيير عضو MongoDB**.'
  - en: The primary is already down. Follow the runbook **MongoDB primary down**.
    ar: العضو primary متوقف أصلًا. اتبع runbook **توقف العضو primary في MongoDB**.
more: [docs/mongodb.md#members]
keywords: [stepdown, step down, rs.stepDown, switchover, election]
