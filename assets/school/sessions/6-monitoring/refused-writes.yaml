minutes: 10
lights: [redis-primaries]
title: { en: A primary that refuses writes, ar: عقدة primary ترفض الكتابة }
text:
  en: |
    A Redis primary can be running, serve reads, and still reject every write. No failover follows, because the other nodes can reach it. Clients see errors for that shard's keys only, and the first word of the error names the cause.

    ::picture three-causes

    The example provokes two of these errors on a temporary server, so that the lab stays healthy. The third needs a failing disk.

    ::example two-refusals

    Both times `PING` and `GET` work while `SET` fails. Monitor the errors of commands, which `INFO errorstats` counts by their first word, and not only whether the node responds. Then repair the cause:

    - `OOM`: memory has reached `maxmemory`, and the eviction policy finds nothing that it may remove. Look for large keys that nobody needs and delete them, which still works, or raise the limit if the machine has room.
    - `MISCONF`: Redis cannot write its snapshot or its AOF, usually because the disk is full. It then rejects `PING` as well. `CONFIG GET dir` names the folder. Free space there, but never delete the AOF. Writes resume after the next successful save.
    - `NOREPLICAS`: fewer replicas are in contact than `min-replicas-to-write` requires. Bring the replica back, or correct the setting if it asks for more replicas than the shard has.

    Finally, compare that node's settings with those of the others. Settings belong to each node, and one that differs will fail alone again.
  ar: |
    قد تكون عقدة primary في Redis عاملة وتخدم القراءة، ومع ذلك ترفض كل كتابة. ولا يحدث failover، لأن بقية العقد تصل إليها. ويرى العملاء أخطاء في مفاتيح ذلك الـ shard وحده، وأول كلمة في الخطأ تسمّي السبب.

    ::picture three-causes

    يُحدث المثال اثنين من هذه الأخطاء في خادم مؤقت ليبقى المختبر سليمًا. أما الثالث فيحتاج إلى عطل في القرص.

    ::example two-refusals

    في المرتين نجح `PING` و`GET` وفشل `SET`. فلا تكتفِ بمراقبة استجابة العقدة، بل راقب أخطاء الأوامر التي يعدّها `INFO errorstats` حسب كلمتها الأولى. ثم عالج السبب:

    - الخطأ `OOM`: بلغت الذاكرة `maxmemory`، ولا تجد سياسة الـ eviction ما يجوز لها حذفه. ابحث عن مفاتيح كبيرة لا يحتاج إليها أحد واحذفها، فالحذف ما زال يعمل، أو ارفع الحد إن كان في الجهاز متسع.
    - الخطأ `MISCONF`: لا يستطيع Redis كتابة اللقطة أو ملف AOF، والسبب عادة امتلاء القرص. وعندئذ يرفض `PING` أيضًا. يعطيك `CONFIG GET dir` اسم المجلد، فأفرغ فيه مساحة، ولا تحذف ملف AOF أبدًا. وتعود الكتابة بعد أول حفظ ناجح.
    - الخطأ `NOREPLICAS`: عقد replica المتصلة أقل مما يشترطه `min-replicas-to-write`. أعد عقدة replica إلى العمل، أو صحّح الإعداد إن كان يطلب أكثر مما في الـ shard.

    وأخيرًا قارن إعدادات تلك العقدة بإعدادات غيرها. فلكل عقدة إعداداتها، والعقدة المختلفة ستتعطل وحدها مرة أخرى.
mistake:
  en: Making the error go away with `FLUSHALL`, or with an eviction policy that may remove any key. That is acceptable for a pure cache, but destroys sessions, queues and anything else that exists only in Redis.
  ar: إسكات الخطأ بالأمر `FLUSHALL`، أو بسياسة eviction تحذف أي مفتاح. هذا مقبول إن لم يكن في الخادم إلا cache، لكنه يتلف الجلسات والطوابير وكل ما لا يوجد إلا في Redis.
slides:
  - picture: three-causes
    say:
      en: A primary can serve reads and still reject every write. No failover follows, because the other nodes can reach it.
      ar: قد تخدم عقدة primary القراءة وترفض كل كتابة. ولا يحدث failover، لأن العقد الأخرى تصل إليها.
  - example: two-refusals
    title: { en: 'PING works, and SET fails', ar: ينجح PING ويفشل SET }
    say:
      en: Monitor the errors of commands, and not only whether the node responds.
      ar: راقب أخطاء الأوامر، ولا تكتفِ بأن العقدة ترد.
notes:
  en: Ask what share of the writes fails when one of three primaries refuses them. About a third. Then ask whether a restart helps against a full disk. It does not, and writes that were not yet saved would be lost. The second exercise hides one of these three causes.
  ar: اسأل ما نسبة الكتابات التي تفشل إذا رفضتها عقدة primary واحدة من ثلاث. نحو الثلث. ثم اسأل هل تنفع إعادة التشغيل مع قرص ممتلئ. لا تنفع، وتضيع بها الكتابات التي لم تُحفظ بعد. وفي التمرين الثاني واحد من هذه الأسباب الثلاثة مخفيًا.
pictures:
  three-causes:
    caption:
      en: The first word of the error tells you where to look.
      ar: أول كلمة في الخطأ تدلّك أين تبحث.
    boxes:
      rows:
        - { a: { say: OOM, tone: bad }, b: { say: MISCONF, tone: bad }, c: { say: NOREPLICAS, tone: bad } }
        - d: { en: Memory is full, ar: الذاكرة ممتلئة }
          e: { en: Saving to disk fails, ar: الحفظ على القرص يفشل }
          f: { en: Too few replicas, ar: عقد replica غير كافية }
      arrows: [{ from: a, to: d }, { from: b, to: e }, { from: c, to: f }]
examples:
  two-refusals:
    shell: |
      redis-server --port 0 --unixsocket temp.sock > log &
      r() { redis-cli --no-raw -s temp.sock "$@"; }
      until r SET stock 5 2>&1 | grep -q OK; do sleep 0.1; done

      for setting in maxmemory min-replicas-to-write; do
        echo "With $setting 1:"
        r CONFIG SET $setting 1 > /dev/null
        r PING; r GET stock; r SET stock 4
        r CONFIG SET $setting 0 > /dev/null
      done
      r INFO errorstats
      r SHUTDOWN NOSAVE
    fails: true
    expect: ['PONG\n"5"\n\(error\) OOM', 'PONG\n"5"\n\(error\) NOREPLICAS', 'errorstat_OOM:count=1']
