lights: [redis-replicas]
title: { en: How a replica follows, ar: كيف تتابع عقدة replica }
text:
  en: |
    A new replica begins with a **full resync**: the primary sends it a snapshot of all data. From then on it receives the stream of changes. The primary keeps the newest part of that stream in a **backlog** of `repl-backlog-size` bytes, 1 MB by default. After a short break, a replica reports its offset and fetches only what it missed. If the backlog no longer reaches back that far, it needs another full resync, which is expensive. When that happens after every brief network fault, raise the size.

    ::picture backlog

    The offset also matters in a failover. Of several replicas, the one that has received the most asks for votes first, so it usually wins and the least is lost.

    A client can wait for replication. `WAIT 1 500` blocks until one replica has received the client's earlier writes, or until 500 ms have passed. It returns the number of replicas that have them.

    ::example wait

    The second `WAIT` asks for two replicas, and this shard has only one. It returns 1 after its timeout, without an error and without undoing anything, so your code has to check the number. `WAIT` makes a loss much less likely, but does not rule it out.

    Replicas can also serve reads. By default, however, a replica in a cluster redirects even a `GET` to its primary. A client first has to send `READONLY` on that connection, to say that it accepts data that may be slightly old.

    ::example readonly

    The same `GET` is first redirected, and then answered by the replica itself.
  ar: |
    تبدأ عقدة replica الجديدة بـ**مزامنة كاملة** (full resync)، ترسل إليها فيها عقدة primary لقطة لكل البيانات. وبعدها تتلقى تيار التغييرات. وتحفظ عقدة primary أحدث جزء من هذا التيار في **backlog** حجمه `repl-backlog-size`، وهو افتراضيًا ميغابايت واحد. وبعد انقطاع قصير تذكر عقدة replica الـ offset الذي وصلت إليه، وتجلب ما فاتها فقط. فإن لم يعد الـ backlog يغطي ذلك احتاجت إلى مزامنة كاملة أخرى، وهي مكلفة. وإذا تكرر هذا بعد كل انقطاع عابر فزد الحجم.

    ::picture backlog

    وللـ offset أثر في الـ failover أيضًا. فإذا تعددت عقد replica سبقت أكثرها تلقيًا للبيانات إلى طلب الأصوات، فتفوز غالبًا، ويضيع أقل ما يمكن.

    يستطيع العميل أن ينتظر الـ replication. فالأمر `WAIT 1 500` ينتظر حتى تتلقى عقدة replica واحدة كتابات العميل السابقة، أو حتى تمضي 500 ملّي ثانية، ثم يعيد عدد عقد replica التي تلقتها.

    ::example wait

    يطلب أمر `WAIT` الثاني عقدتي replica، وليس في هذا الـ shard إلا واحدة. فيعيد 1 بعد انتهاء مهلته، دون خطأ ودون أن يلغي شيئًا، ولذلك على الكود أن يفحص الرقم. يقلل `WAIT` احتمال الضياع كثيرًا، لكنه لا يمنعه تمامًا.

    وتستطيع عقد replica أن تخدم القراءات أيضًا. لكنها في الـ cluster تحيل افتراضيًا حتى الأمر `GET` إلى عقدة primary. وعلى العميل أن يرسل أولًا `READONLY` على ذلك الاتصال، ليعلن أنه يقبل بيانات قد تكون متأخرة قليلًا.

    ::example readonly

    أُحيل الأمر `GET` في المرة الأولى، ثم ردّت عليه عقدة replica نفسها.
mistake:
  en: |
    Writing a value to the primary and reading it from a replica in the next line. The replica may not have it yet. Read your own writes from the primary.
  ar: |
    كتابة قيمة في عقدة primary ثم قراءتها من عقدة replica في السطر التالي. قد لا تكون وصلتها بعد. اقرأ ما كتبته للتو من عقدة primary.
pictures:
  backlog:
    caption:
      {
        en: A replica can resume only from a place that is still in the backlog.,
        ar: لا تستأنف عقدة replica إلا من موضع ما زال في الـ backlog.,
      }
    bars:
      - {
          label: { en: The stream, ar: التيار },
          parts: [{ size: 6, say: { en: no longer kept, ar: لم يعد محفوظًا }, tone: muted }, { size: 4, say: backlog }],
        }
      - {
          label: { en: Short break, ar: انقطاع قصير },
          parts: [{ size: 7 }, { size: 3, say: { en: catches up, ar: تلحق }, tone: good }],
        }
      - {
          label: { en: Long break, ar: انقطاع طويل },
          parts: [{ size: 3 }, { size: 7, say: { en: full resync, ar: مزامنة كاملة }, tone: bad }],
        }
examples:
  wait:
    redis: |
      SET lesson:copy hello EX 60
      WAIT 1 500
      WAIT 2 100
    expect: ['WAIT 1 500\n\(integer\) 1', 'WAIT 2 100\n\(integer\) 1']
    patience: 10
  readonly:
    shell: |
      redis-cli -c -p {{redis-1.port}} SET lesson:copy hello EX 60
      sleep 0.1
      # redis-1 and redis-4 form the shard of this key: find its replica
      for port in {{redis-1.port}} {{redis-4.port}}; do
        [ "$(redis-cli -p $port ROLE | head -n 1)" = slave ] && replica=$port
      done
      printf 'GET lesson:copy\nREADONLY\nGET lesson:copy\n' | redis-cli --no-raw -p $replica
    fails: true
    expect: ['MOVED 5212 .*\nOK\n"hello"']
    patience: 10
