minutes: 6
lights: [redis-primaries]
title: { en: What a cluster tells you, ar: ما يخبرك به الـ cluster }
text:
  en: |
    Every node has its own view of the cluster, so ask more than one. In `CLUSTER NODES`, the flag `fail?`, also called PFAIL, is only the suspicion of the node that you asked. The flag `fail` is the verdict of a majority of the primaries, and only that starts a failover. When a single node suspects another, examine the network between those two.

    ::picture suspicion

    `redis-cli --cluster check` asks all the nodes and compares their views.

    ::example cluster-check

    The three checks mean that the nodes agree on who owns each slot, that no slot is in the middle of a migration, and that every slot has an owner.

    While a slot migrates, its keys are on two nodes. The source marks it as **migrating**, and the target as **importing**. A command that needs keys from both gets `TRYAGAIN`, and the client should repeat it after a short wait.

    The keys are moved by the tool that you started, and not by the nodes. If that tool is interrupted, the slot stays divided, and the check reports an open slot. `redis-cli --cluster fix`, or the runbook **Repair slots**, brings the keys to one owner and clears the marks.
  ar: |
    لكل عقدة رؤيتها الخاصة للـ cluster، فاسأل أكثر من واحدة. في رد `CLUSTER NODES` لا تعني العلامة `fail?`، واسمها أيضًا PFAIL، إلا اشتباه العقدة التي سألتها. أما العلامة `fail` فهي حكم أغلبية عقد primary، وهي وحدها تبدأ الـ failover. فإذا اشتبهت عقدة واحدة في أخرى فافحص الشبكة بينهما.

    ::picture suspicion

    يسأل الأمر `redis-cli --cluster check` كل العقد ويقارن ما تراه.

    ::example cluster-check

    تعني الفحوص الثلاثة أن العقد متفقة على مالك كل slot، وأنه لا يوجد slot في منتصف النقل، وأن لكل slot مالكًا.

    أثناء نقل slot تكون مفاتيحه على عقدتين. تضع عليه العقدة المصدر العلامة **migrating**، والعقدة الهدف العلامة **importing**. والأمر الذي يحتاج إلى مفاتيح من الاثنتين يتلقى `TRYAGAIN`، وعلى العميل أن يعيده بعد انتظار قصير.

    والذي ينقل المفاتيح هو الأداة التي شغّلتها، لا العقد. فإن انقطع عمل الأداة بقي الـ slot مقسومًا، وأبلغ الفحص عن slot مفتوح. ويجمع الأمر `redis-cli --cluster fix`، أو runbook **إصلاح الـ slots**، المفاتيح عند مالك واحد ويمحو العلامات.
mistake:
  en: Closing an open slot with `CLUSTER SETSLOT` and `STABLE`. That only removes the marks, and the keys that had already moved become unreachable.
  ar: إغلاق slot مفتوح بالأمر `CLUSTER SETSLOT` مع `STABLE`. فهذا يمحو العلامات فقط، ويتعذر بعده الوصول إلى المفاتيح التي سبق نقلها.
slides:
  - picture: suspicion
    say:
      en: "`fail?` is one node's suspicion. `fail` is the verdict of a majority of the primaries, and only that starts a failover."
      ar: العلامة `fail?` شكّ عقدة واحدة. أما `fail` فحكم أغلبية عقد primary، وهو وحده يبدأ الـ failover.
  - example: cluster-check
    title: { en: Compare the views of all nodes, ar: قارن رؤى كل العقد }
    say:
      en: Do they agree, is a slot left open, and has every slot an owner? **Repair slots** finishes an interrupted move.
      ar: هل تتفق العقد؟ هل بقي slot مفتوحًا؟ هل لكل slot مالك؟ ويعالج **إصلاح الـ slots** النقل المنقطع.
notes:
  en: In the Class lab tab, cause a stuck slot migration and run the example again. Let the class find the open slot in the output, and then undo the fault.
  ar: أحدِث من تبويب «مختبر الصف» عطل نقل slot عالق، وشغّل المثال ثانية. دع المتدربين يجدون الـ slot المفتوح في الرد، ثم تراجع عن العطل.
pictures:
  suspicion:
    caption:
      en: One broken link causes a suspicion, but no failover.
      ar: انقطاع وصلة واحدة يسبب اشتباهًا، ولا يسبب failover.
    boxes:
      rows:
        - { a: redis-1, b: redis-2 }
        - { c: { say: { en: redis-3 stays primary, ar: تبقى redis-3 في دورها }, tone: good } }
      arrows: [{ from: a, to: c, say: PFAIL, dashed: true }, { from: b, to: c, say: PONG }]
examples:
  cluster-check:
    shell: |
      redis-cli --cluster check {{redis-1}} | grep -E 'OK|ERR|WARNING|>>> Check'
    patience: 5
    expect: ['All nodes agree', 'Check for open slots.*\n.*Check slots coverage', 'All 16384 slots covered']
