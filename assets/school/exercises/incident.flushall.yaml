exercise: incident.flushall
session: 9
number: 2
title: { en: Undo a FLUSHALL, ar: التراجع عن FLUSHALL }
minutes: 25
lab: { shape: cluster }
goal:
  en: A cleanup script that was meant for staging sent `FLUSHALL` to production. Redis held 200 paid orders (`order:*`), all newer than the last full backup. Since then the shop has taken 40 more (`new-order:*`). Continuous backup was on. Get the 200 back, and keep the 40.
  ar: أرسل سكربت تنظيف كُتب لبيئة staging الأمر `FLUSHALL` إلى الإنتاج. كان في Redis مئتا طلب مدفوع (`order:*`)، كلها أحدث من آخر نسخة احتياطية كاملة. واستقبل المتجر بعد ذلك 40 طلبًا آخر (`new-order:*`). كان النسخ المستمر يعمل. استعد الطلبات المئتين، وحافظ على الأربعين.
faults:
  - { act: backup.continuous }
  - { act: redis.write, with: { prefix: order, keys: 200 } }
  - { wait: 3 s }
  - { now: before }
variants:
  - { name: every-shard, faults: [{ act: redis.flush }] }
  - {
      name: one-shard,
      faults: [{ pick: { victim: redis-primary } }, { act: redis.flush, with: { server: '{victim}' } }],
    }
steps:
  - id: extent
    title: { en: Find out what was lost, ar: اعرف ما الذي ضاع }
    first:
      - { wait: 2 s }
      - { now: after }
      - { act: redis.write, with: { prefix: new-order, keys: 40 } }
      - { act: backup.continuous }
    how:
      en: In a cluster, `FLUSHALL` empties only the shard that receives it. The table below the slot map counts the keys of each primary. See also whether the replicas are in sync.
      ar: في الـ cluster لا يمسح `FLUSHALL` إلا الـ shard الذي يتلقاه. يعدّ الجدول تحت خريطة الـ slots مفاتيح كل عقدة primary. وانظر أيضًا هل عقد replica متزامنة.
    open: topology
    choose:
      - id: every-shard
        right: every-shard
        label: { en: All three shards were emptied, ar: مُسحت الـ shards الثلاثة كلها }
        say:
          en: Two primaries still have about a thousand keys each.
          ar: ما زال في كل من عقدتَي primary نحو ألف مفتاح.
      - id: one-shard
        right: one-shard
        label: { en: One shard was emptied, ar: مُسح shard واحد }
        say:
          en: Every primary had about a thousand keys. Count them again.
          ar: كان في كل عقدة primary نحو ألف مفتاح. عُدّها من جديد.
      - id: primaries-only
        label: { en: The replicas still have the keys, ar: ما زالت المفاتيح في عقد replica }
        say:
          en: A replica repeats every write of its primary at once, and `FLUSHALL` is a write. A replica is not a backup.
          ar: تكرر عقدة replica فورًا كل كتابة على عقدة primary، والأمر `FLUSHALL` كتابة. فعقدة replica ليست نسخة احتياطية.
    hints:
      - en: Send `DBSIZE` to each node.
        ar: أرسل `DBSIZE` إلى كل عقدة.
        costs: 5
  - id: restored
    title: { en: All 200 orders are back, ar: عادت الطلبات المئتان كلها }
    how:
      en: On the Backups screen the timeline marks the flush. Press **Revert…**, read the plan, and run it. A revert keeps everything that was written since.
      ar: يعلّم الخط الزمني في شاشة النسخ الاحتياطية لحظة المسح. اضغط **تراجع…**، واقرأ الخطة، ثم نفّذها. يُبقي التراجع كل ما كُتب بعد ذلك.
    open: backups
    check: { reading: lab.keys, of: 'order:*', is: 200 }
    wrong:
      - when: [{ reading: lab.keys, of: 'product:*', above: 0 }, { reading: lab.keys, of: 'order:*', is: 0 }]
        say:
          en: The old keys are back, but not the orders, which are newer than the full backup. Revert the flush instead.
          ar: عادت المفاتيح القديمة ولم تعد الطلبات، فهي أحدث من النسخة الكاملة. تراجع عن المسح بدلًا من ذلك.
    hints:
      - en: The full backup does not have the orders. A revert finds them in the writes that were saved after it.
        ar: ليست الطلبات في النسخة الكاملة. أما التراجع فيجدها في الكتابات التي حُفظت بعدها.
        costs: 5
      - en: Run "Revert a mistake" from `{before}` to `{after}`, with `drop` as the only kind of write.
        ar: نفّذ «التراجع عن خطأ» من `{before}` إلى `{after}`، واختر `drop` نوعًا وحيدًا للكتابة.
        costs: 10
  - id: prevent
    title: { en: Choose what stops it from happening again, ar: اختر ما يمنع تكرار ذلك }
    choose:
      - id: acl
        right: true
        label:
          en: Give applications and scripts ACL users that may not run `FLUSHALL`
          ar: منح التطبيقات والسكربتات مستخدمي ACL لا يحق لهم تنفيذ `FLUSHALL`
      - id: replicas
        label: { en: Add a second replica to each shard, ar: إضافة عقدة replica ثانية إلى كل shard }
        say:
          en: Replicas protect against a failed machine. Each of them would repeat the flush.
          ar: تحمي عقد replica من تعطل جهاز، لكن كلًا منها ستكرر المسح.
      - id: backups
        label: { en: Take a full backup every hour, ar: أخذ نسخة احتياطية كاملة كل ساعة }
        say:
          en: A backup helps afterwards. It does not stop the command, and the shop still has its outage.
          ar: تفيد النسخة الاحتياطية بعد وقوع الضرر. لكنها لا تمنع الأمر، ولا تجنّب المتجر الانقطاع.
      - id: care
        label: { en: Remind the script's author to be careful, ar: تذكير كاتب السكربت بالحذر }
        say:
          en: The next person will make the same mistake. Change the system so that the mistake does no harm.
          ar: سيقع غيره في الخطأ نفسه. غيّر النظام بحيث لا يضر الخطأ.
always:
  - id: newer
    title: { en: The 40 new orders stay, ar: تبقى الطلبات الأربعون الجديدة }
    check: { reading: lab.keys, of: 'new-order:*', is: 40 }
    say:
      en: The orders that came after the flush are gone. Users keep writing during an incident, so keep the keys that were created since the point in time.
      ar: ضاعت الطلبات التي وصلت بعد المسح. يواصل المستخدمون الكتابة أثناء الحادثة، فأبقِ المفاتيح التي أُنشئت بعد النقطة الزمنية.
solutions:
  - name: reverts-all
    variant: every-shard
    passes: true
    do:
      - { answer: extent, with: [every-shard] }
      - { runbook: backup.revert, with: { from: '{before}', to: '{after}', kinds: drop } }
      - { answer: prevent, with: [acl] }
  - name: reverts-one
    variant: one-shard
    passes: true
    do:
      - { answer: extent, with: [one-shard] }
      - { runbook: backup.revert, with: { from: '{before}', to: '{after}', kinds: drop } }
      - { answer: prevent, with: [acl] }
  - name: restores-one
    variant: one-shard
    passes: true
    do:
      - { answer: extent, with: [one-shard] }
      - { runbook: backup.restore, with: { until: '{before}' } }
      - { answer: prevent, with: [acl] }
  - name: takes-the-full-backup
    variant: every-shard
    passes: false
    stops-at: restored
    says: newer than the full backup
    do:
      - { answer: extent, with: [every-shard] }
      - { runbook: backup.restore, with: { set: newest } }
  - name: removes-the-newer
    variant: every-shard
    passes: false
    stops-at: newer
    says: after the flush are gone
    do:
      - { answer: extent, with: [every-shard] }
      - { runbook: backup.restore, with: { until: '{before}', redisNewer: remove } }
