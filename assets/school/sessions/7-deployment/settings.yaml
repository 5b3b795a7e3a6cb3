minutes: 7
lights: [redis-primaries]
title: { en: Changing a setting of Redis, ar: تغيير إعداد في Redis }
text:
  en: |
    Most settings of Redis can be changed without a restart, but a setting lives in two places: in the running server, and in the file `redis.conf`, which is read only at startup. `CONFIG SET` changes the first. `CONFIG REWRITE` then writes the running settings into the file.

    ::picture two-places

    The example raises the memory limit of a temporary server, and looks at the file before and after the rewrite.

    ::example rewrite

    After `CONFIG SET`, the server has the new limit while the file still has the old one, which would return at the next restart, perhaps months later. Settings are not replicated either, so change every node, including the replicas. Marsad's runbook **Change a Redis configuration parameter** sets and saves the value everywhere.

    For one setting the order is critical. Redis can save its data as a snapshot (RDB), and as a log of every write (AOF). A server that starts with `appendonly yes` loads only the AOF, and if there is none yet, it starts empty although the snapshot is there. So take a backup, and run `CONFIG SET appendonly yes` on the running server, which writes all its data into a new AOF. Wait until `INFO persistence` shows that this has finished, and then save the setting.
  ar: |
    يمكن تغيير معظم إعدادات Redis دون إعادة تشغيل، لكن للإعداد مكانين: الخادم العامل، والملف `redis.conf` الذي لا يُقرأ إلا عند بدء التشغيل. يغيّر `CONFIG SET` الأول، ثم يكتب `CONFIG REWRITE` الإعدادات العاملة في الملف.

    ::picture two-places

    يرفع المثال حد الذاكرة في خادم مؤقت، وينظر في الملف قبل إعادة كتابته وبعدها.

    ::example rewrite

    بعد `CONFIG SET` صار للخادم الحد الجديد وبقي في الملف الحد القديم، وكان سيعود عند إعادة التشغيل التالية، ربما بعد أشهر. والإعدادات لا تنتقل بالـ replication أيضًا، فغيّرها في كل عقدة، ومنها عقد replica. وفي مرصد يضبط runbook **تغيير إعداد في Redis** القيمة ويحفظها في كل العقد.

    وهناك إعداد واحد يكون الترتيب فيه حاسمًا. يحفظ Redis بياناته في لقطة (RDB)، وفي سجل لكل الكتابات (AOF). والخادم الذي يبدأ مع `appendonly yes` لا يحمّل إلا ملف AOF، فإن لم يوجد بعدُ بدأ فارغًا مع أن اللقطة موجودة. لذلك خذ نسخة احتياطية، ونفّذ `CONFIG SET appendonly yes` على الخادم العامل، فيكتب كل بياناته في ملف AOF جديد. وانتظر حتى يبيّن `INFO persistence` اكتمال ذلك، ثم احفظ الإعداد.
mistake:
  en: Changing a setting on the primaries only. Everything works until a failover promotes a replica that still has the old value.
  ar: تغيير الإعداد في عقد primary وحدها. فيعمل كل شيء إلى أن يرقّي failover عقدة replica ما زالت على القيمة القديمة.
slides:
  - picture: two-places
    say:
      en: '`CONFIG SET` changes the running server, and `CONFIG REWRITE` writes the file. Settings are not replicated, so change every node.'
      ar: يغيّر `CONFIG SET` الخادم العامل، ويكتب `CONFIG REWRITE` الملف. والإعدادات لا تُنسخ بين العقد، فغيّرها على كل عقدة.
  - example: rewrite
    title: { en: The file still has the old value, ar: القيمة القديمة باقية في الملف }
    say:
      en: Without the rewrite, the old limit returns at the next restart, perhaps months later.
      ar: من دون كتابة الملف يعود الحد القديم عند إعادة التشغيل التالية، ولو بعد شهور.
notes:
  en: Ask who has seen a fix disappear after a restart. Mention that where a tool generates the file, as in Kubernetes, the change belongs in that tool's source. Then start the exercise.
  ar: اسأل من رأى إصلاحًا يختفي بعد إعادة تشغيل. واذكر أن الملف إذا كانت تولّده أداة، كما في Kubernetes، فمكان التغيير هو مصدر تلك الأداة. ثم ابدأ التمرين.
pictures:
  two-places:
    caption:
      en: A change survives a restart only if it has reached the file.
      ar: لا يبقى التغيير بعد إعادة التشغيل إلا إذا وصل إلى الملف.
    sequence:
      actors: { y: { en: You, ar: أنت }, r: Redis, f: redis.conf }
      steps:
        - { from: f, to: r, say: { en: read at startup, ar: يُقرأ عند البدء }, dashed: true }
        - { from: y, to: r, say: CONFIG SET }
        - { at: f, say: { en: still the old value, ar: القيمة القديمة باقية }, tone: warn }
        - { from: y, to: r, say: CONFIG REWRITE }
        - { from: r, to: f, say: { en: the new value, ar: القيمة الجديدة }, tone: good }
examples:
  rewrite:
    shell: |
      echo 'maxmemory 64mb' > redis.conf
      redis-server ./redis.conf --port 0 --unixsocket temp.sock > log &
      r() { redis-cli -s temp.sock "$@"; }
      until r PING > /dev/null 2>&1; do sleep 0.1; done

      r CONFIG SET maxmemory 128mb
      echo "server: $(r INFO memory | grep maxmemory_human)"
      echo "file: $(grep maxmemory redis.conf)"
      r CONFIG REWRITE
      echo "file: $(grep maxmemory redis.conf)"
      r SHUTDOWN NOSAVE
    expect: ['server: maxmemory_human:128.00M\nfile: maxmemory 64mb\nOK\nfile: maxmemory 128mb']
